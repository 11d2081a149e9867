package result

import (
	"cmp"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"schism/scenarios/internal/cases/brief"
	"schism/sim/printable"
)

//go:embed page.css
var pageStyle string

// colours is the number of the classes c0, c1 and so on in page.css.
const colours = 8

// markup is HTML that needs no escapes.
type markup string

// htmlf formats HTML. It escapes each argument that is not markup, so that no text can become an element. Package
// html/template does so too, but it would keep the linker from dropping unused methods from the tests of all users.
func htmlf(format string, args ...any) markup {
	for i, arg := range args {
		if _, isMarkup := arg.(markup); !isMarkup {
			args[i] = html.EscapeString(printable.Text(fmt.Sprint(arg)))
		}
	}
	return markup(fmt.Sprintf(format, args...))
}

// Page returns the result as an HTML page for the directory dir. The page has no script and loads nothing, and its
// links are relative, so it works wherever the directory is copied.
func (r *Result) Page(dir string) string {
	findings, rests := r.Findings()
	verdict := r.VerdictWord()
	headline := verdict + ": " + strings.Join(r.clauses(nil), "; ")
	ofFolder, open := r.openLines()
	body := htmlf("<header class=\"%v\">\n<p>schism · %v</p>\n<h1>%v</h1>\n%v</header>\n<main>\n", verdict, r.Title,
		capitalized(headline), listElement(slices.Concat(ofFolder, r.Claims, r.remarks())))
	body += section("Command", preElement(r.Call))
	body += section("Findings", r.findingsElement(findings, rests, dir))
	body += section("Open findings in this folder", listElement(open))
	if t := r.Guarantees; t != nil {
		body += section(capitalized(t.Title), t.element())
	}
	for i := range r.Sweeps {
		body += section("Sweep", r.Sweeps[i].element(i+1))
	}
	for _, chart := range r.Charts {
		body += section(capitalized(chart.Title), chart.element())
	}
	body += section("Settings and faults", rowsElement(r.Rows))
	body += section("Scenarios and seeds", gridOf(r, findings).element())
	body += section("Known findings", listElement(r.Known))
	body += section("Notices", listElement(r.Notices))
	body += section("Figures", listElement(slices.Concat(r.plan(), r.Figures))+preElement(r.Again))
	body += section("Not tested", listElement(r.notTested()))
	style := pageStyle + r.sweepsStyle()
	hash := sha256.Sum256([]byte(style))
	allowed := markup(base64.StdEncoding.EncodeToString(hash[:]))
	return string(r.pageStart() + htmlf(pageFrame, allowed, r.Title, verdict, markup(style), body))
}

// pageStart returns the first lines of the page, by which a later hunt with the same title recognizes it. Each
// experiment has a title of its own.
func (r *Result) pageStart() markup {
	title := r.Title
	if r.IsExperiment {
		title += fmt.Sprintf(" %.8x", sha256.Sum256([]byte(r.Call)))
	}
	return htmlf("<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"+
		"<meta name=\"generator\" content=\"schism: %v\">\n", title)
}

const pageFrame = `<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'sha256-%v'; img-src data:">
<link rel="icon" href="data:,">
<title>%v: %v · schism</title>
<style>%v</style>
<body id="page">
%v</main>
</body>
</html>
`

// capitalized returns a sentence with its first letter in upper case.
func capitalized(text string) string {
	if text == "" || text[0] < 'a' || text[0] > 'z' {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// section returns a section with a heading, or "" if it has no body.
func section(heading string, body markup) markup {
	if body == "" {
		return ""
	}
	return htmlf("<section>\n<h2>%v</h2>\n%v</section>\n", heading, body)
}

// listElement returns a list, or "" if there are no items.
func listElement(items []string) (list markup) {
	if len(items) == 0 {
		return ""
	}
	for _, item := range items {
		list += htmlf("<li>%v</li>\n", item)
	}
	return "<ul>\n" + list + "</ul>\n"
}

// preElement returns preformatted text, or "" if it is empty.
func preElement(text string) markup {
	if text == "" {
		return ""
	}
	return htmlf("<pre>%v</pre>\n", text)
}

// rowsElement returns the settings and the faults of each row, or "" if there are no rows.
func rowsElement(rows []Row) (list markup) {
	if len(rows) == 0 {
		return ""
	}
	for _, row := range rows {
		faults := cmp.Or(row.Faults, "those that the scenario draws")
		list += htmlf("<dt>%v</dt>\n<dd>%v</dd>\n<dd>faults: %v</dd>\n", row.Scenario, strings.Join(row.Settings, ", "),
			faults)
	}
	return "<dl>\n" + list + "</dl>\n"
}

// maxOnPage is the number of findings that the page describes.
const maxOnPage = 200

func (r *Result) findingsElement(findings []*Finding, rests []Rest, dir string) (all markup) {
	var notes []string
	for i, f := range findings {
		if i == maxOnPage {
			notes = append(notes, fmt.Sprintf("and %d more findings", len(findings)-i))
			break
		}
		all += f.element(i, dir)
	}
	for _, rest := range rests {
		notes = append(notes, rest.String())
		if runs := r.runsOfRest(rest); runs != "" {
			all += htmlf("<details><summary>Other runs with %v</summary>%v</details>\n", rest.Kind.String(),
				preElement(runs))
		}
	}
	if len(findings) > 1 || len(findings) == 1 && runsOf(findings[0].Members) > 1 {
		notes = append(notes, "A finding groups runs that have failed alike. It may hold several bugs, and one bug "+
			"may cause several findings.")
	}
	return all + listElement(notes)
}

// element returns the entry of the finding with the given index.
func (f *Finding) element(index int, dir string) markup {
	heading, remark := f.titles()
	if names := f.scenarios(); f.Status == Unknown && f.HasSeed && len(names) > 1 {
		heading = "Runs without a verdict in " + printable.List(names)
	}
	title := htmlf("%v", heading)
	var links, details markup
	if f.Page != "" {
		title = htmlf(`<a href="%v">%v</a>`, link(dir, f.Page), title)
		links = htmlf(` · <a href="%v">report</a>`, link(dir, f.Page))
	}
	if file := f.Case; file != "" {
		links += htmlf(` · <a href="%v">case</a>`, link(dir, file))
	}
	r := f.report()
	if r.Violations != nil || r.Notes != "" {
		details = htmlf("<details><summary>Report as text</summary>%v</details>\n", preElement(r.String()))
	}
	if others := f.otherRuns(); others != "" {
		details += htmlf("<details><summary>Other runs</summary>%v</details>\n", preElement(others))
	}
	if way := f.firstWayPast(); way != "" {
		details += htmlf("<details><summary>How to hunt past it</summary>%v</details>\n", preElement(way))
	}
	cause := causeElement(r)
	if remark != "" {
		cause += htmlf("<p class=\"violation\">%v</p>\n", remark)
	}
	subject := f.Heading()
	if facts := f.facts(); facts != "" {
		subject += " (" + facts + ")"
	}
	return htmlf("<article id=\"finding-%v\">\n<b class=\"number c%v\">%v</b>\n<h3>%v</h3>\n<div>\n%v<p>%v%v</p>\n"+
		"%v%v</div>\n</article>\n", index+1, index%colours, index+1, title, cause, subject, links,
		preElement(f.Command), details)
}

// causeElement returns the violation of a report with its numbered steps, or "" if it has none. It leaves out the
// stack of the violation, and the number of its event, which would read like one of the steps.
func causeElement(r brief.Report) markup {
	if len(r.Violations) == 0 {
		return ""
	}
	violation := brief.Message(r.Violations[0])
	var steps markup
	for _, step := range r.Steps {
		steps += htmlf("<li>%v</li>\n", step)
	}
	if steps != "" {
		steps = "<ol>\n" + steps + "</ol>\n"
	}
	return htmlf("<p class=\"violation\">%v</p>\n%v", violation, steps)
}

// link returns the address of a file in a page that lies in dir.
func link(dir, file string) string {
	from, _ := filepath.Abs(dir)
	to, _ := filepath.Abs(filepath.FromSlash(file))
	relative, err := filepath.Rel(from, to)
	if err != nil {
		return (&url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(filepath.ToSlash(to), "/")}).String()
	}
	return (&url.URL{Path: filepath.ToSlash(relative)}).String()
}

// element returns the table, which scrolls by itself on a narrow screen.
func (t *Table) element() markup {
	var rows markup
	for _, cell := range t.Header {
		rows += htmlf(`<th scope="col">%v</th>`, cell)
	}
	rows = "<tr>" + rows + "</tr>\n"
	for _, cells := range t.Rows {
		rows += "<tr>"
		for _, cell := range cells {
			rows += htmlf("<td>%v</td>", cell)
		}
		rows += "</tr>\n"
	}
	return htmlf("<div class=\"table\" tabindex=\"0\" role=\"group\" aria-label=\"%v\"><table>\n%v</table></div>\n%v",
		t.Title, rows, preElement(strings.Join(t.Below, "\n")))
}

// element returns the grid with its legend, or "" if it has no rows.
func (g grid) element() markup {
	if len(g.rows) == 0 {
		return ""
	}
	var rows strings.Builder
	for _, row := range g.rows {
		var cells markup
		for i, cell := range row.cells {
			cells += cell.element(g.frame.seedsOf(i))
		}
		rows.WriteString(string(htmlf("<div class=\"row\"><span class=\"name\">%v</span>"+
			"<span class=\"cells\" aria-hidden=\"true\">%v</span><span class=\"total\">%v</span></div>\n",
			row.check.Scenario, cells, row.total.text())))
	}
	return htmlf(gridFrame, printable.Count(uint64(1)<<g.frame.shift(), "seed"), g.frame.Low, g.frame.High,
		markup(rows.String()))
}

const gridFrame = `<p>A column covers %v. A cell has the colour of a finding if one of its runs was shrunk, or is the
example of that finding.</p>
<p class="legend"><span><i class="passed"></i> no violation</span>
<span><i class="failing"></i> failed, not shrunk</span> <span><i class="unjudged"></i> no verdict</span>
<span><i class="accepted"></i> known or expected</span> <span><i class="none"></i> no run</span></p>
<div class="grid">
<div class="row axis"><span class="cells"><span>seed %v</span><span>%v</span></span></div>
%v</div>
`

// element returns the cell for the seeds from first to last. If it has several findings, it shows the first.
func (c gridCell) element(first, last uint64) markup {
	title := fmt.Sprintf("seeds %d-%d: %s", first, last, c.text())
	if first == last {
		title = fmt.Sprintf("seed %d: %s", first, c.text())
	}
	class, number := "none", ""
	switch {
	case len(c.findings) > 0:
		class = fmt.Sprintf("c%d", c.findings[0]%colours)
		number = strconv.Itoa(c.findings[0] + 1)
	case c.failing > 0:
		class = "failing"
	case c.unjudged > 0:
		class = "unjudged"
	case c.accepted > 0:
		class = "accepted"
	case c.runs > 0:
		class = "passed"
	}
	return htmlf(`<i class="%v" title="%v">%v</i>`, class, title, number)
}

// text returns "20 runs", or "3 of 20 runs failed, see finding 1".
func (c gridCell) text() string {
	text := printable.Count(c.runs, "run")
	switch {
	case c.failing > 0 && c.unjudged > 0:
		text = fmt.Sprintf("%d of %s failed, %d without a verdict", c.failing, text, c.unjudged)
	case c.failing > 0:
		text = fmt.Sprintf("%d of %s failed", c.failing, text)
	case c.unjudged > 0:
		text = fmt.Sprintf("%d of %s without a verdict", c.unjudged, text)
	}
	if len(c.findings) > 0 {
		text += ", see " + numbered(c.findings)
	}
	if c.accepted > 0 {
		text += fmt.Sprintf("; %d known or expected", c.accepted)
	}
	return text
}

// numbered names the findings with the given indexes: "findings 1, 2".
func numbered(indexes []int) string {
	var numbers []string
	for _, index := range indexes {
		numbers = append(numbers, strconv.Itoa(index+1))
	}
	return printable.Plural(len(numbers), "finding ", "findings ") + strings.Join(numbers, ", ")
}
