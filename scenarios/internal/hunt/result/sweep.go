package result

import (
	"fmt"
	"strings"

	"schism/scenarios/internal/faults/ranges"
	"schism/sim/printable"
)

// Sweep is the sweep of one seed.
type Sweep struct {
	// Scenario is "" if the hunt has no other.
	Scenario string
	Table    ranges.Table
	// Commands maps the line of each run to the command that repeats it. If it is nil, only the claim is shown.
	Commands map[string]string `json:",omitempty"`
}

// claim returns the lines of the claim, after the name of the scenario.
func (s *Sweep) claim() []string {
	claim := s.Table.Claim()
	if s.Scenario != "" {
		claim[0] = s.Scenario + ": " + claim[0]
	}
	return claim
}

// sweepsText returns the tables and the claims of all sweeps.
func (r *Result) sweepsText() (text string) {
	for i := range r.Sweeps {
		text += r.Sweeps[i].Text()
	}
	return text
}

// Text returns the table, if that is shown, and the claim.
func (s *Sweep) Text() (text string) {
	if s.Commands != nil {
		text = s.Table.Text()
		if command := s.worstCommand(); command != "" {
			text += "  " + command + "\n"
		}
		text += "\n"
	}
	return text + strings.Join(s.claim(), "\n") + "\n"
}

// worstCommand returns the command of the run with the longest time without a leader, or "".
func (s *Sweep) worstCommand() string {
	if s.Table.WorstText() == "" {
		return ""
	}
	return s.Commands[s.Table.Worst().Line]
}

// runID names the command of a run of a sweep on the page. It is also a class of the cells of that run.
func runID(sweep, number int) string { return fmt.Sprintf("run-%d-%d", sweep, number) }

// sweepsStyle returns the rules that mark the cells of the chosen run. The page has no script, and no selector of CSS
// leads from a target to the links that name it. So each run needs a rule.
func (r *Result) sweepsStyle() string {
	var style strings.Builder
	for i := range r.Sweeps {
		for number := range len(r.Sweeps[i].Commands) {
			fmt.Fprintf(&style, ":has(>#%s:target) .%[1]s{--chosen:solid}\n", runID(i+1, number+1))
		}
	}
	return style.String()
}

// element returns the claim and the table of the sweep with the given index. A cell links to the command of its run,
// which the page shows only while it is the target.
func (s *Sweep) element(index int) markup {
	claim := listElement(s.claim())
	if s.Commands == nil {
		return claim
	}

	g := s.Table.Grid()
	var head, columns markup
	for i, title := range g.Columns {
		head += htmlf(`<th scope="col" title="%v">%v</th>`, title, i+1)
		columns += htmlf("<li>%v</li>\n", title)
	}
	var rows, commands strings.Builder
	ids := map[*ranges.Cell]string{}
	for _, row := range g.Rows {
		rows.WriteString(string(htmlf(`<tr><th scope="row"><span>%v</span></th>`, row.Title)))
		for _, c := range row.Cells {
			if c == nil {
				rows.WriteString("<td></td>")
				continue
			}
			id, isKnown := ids[c]
			if !isKnown {
				id = runID(index, len(ids)+1)
				ids[c] = id
				commands.WriteString(string(htmlf("<pre class=\"run\" id=\"%v\">%v</pre>\n", id, s.Commands[c.Line])))
			}
			rows.WriteString(string(htmlf(`<td><a class="%v %v" href="#%v" title="%v">%v</a></td>`,
				strings.ReplaceAll(string(c.Outcome), " ", "-"), id, id, c.Line, c.Sign())))
		}
		rows.WriteString("</tr>\n")
	}

	var worst markup
	if text := s.Table.WorstText(); text != "" {
		worst = htmlf("<p>%v:</p>\n%v", capitalized(text), preElement(s.worstCommand()))
	}
	return claim + listElement(s.Table.AnswersText()) + htmlf("<p>Each cell has %v the moment of its column. The "+
		"table has %v, and may scroll sideways. Choose a cell for the command of its run.</p>\n"+
		"<div class=\"table sweep\" tabindex=\"0\" role=\"group\" aria-label=\"sweep\"><table>\n"+
		"<tr><th scope=\"col\">fault</th>%v</tr>\n%v</table></div>\n%v%v%v<ol>\n%v</ol>\n",
		s.Table.Heading(), printable.Count(len(g.Columns), "column"), head, markup(rows.String()),
		markup(commands.String()), listElement(g.Legend), worst, columns)
}
