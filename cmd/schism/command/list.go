package command

import (
	"encoding/json"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

	"schism/scenarios"
)

// listed is one scenario in the JSON output of list.
type listed struct {
	Name    string   `json:"name"`
	Doc     string   `json:"doc"`
	Servers int      `json:"servers"`
	Clients int      `json:"clients"`
	Seconds float64  `json:"virtual_s"`
	Marks   []string `json:"marks"`
	Mutant  bool     `json:"mutant"`
}

func (p *program) newList() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{
		Use:   "list [SCENARIO|PATTERN|WORD ...]",
		Short: "List or search the scenarios",
		Long: "List prints the name and purpose of each scenario. With a pattern such as zab/..., it prints only\n" +
			"the scenarios that match. With a word such as \"lock\", it searches the names and the descriptions.",
		Args: cobra.ArbitraryArgs,
		RunE: func(c *cobra.Command, args []string) error {
			for i, arg := range args {
				// A comparison is no scenario, so search would not take this word for a group.
				if group := strings.TrimSuffix(arg, "/") + "/..."; p.comparisons(group) != nil {
					args[i] = group
				}
			}
			chosen, err := p.search(args)
			if err != nil {
				return err
			}
			if asJSON {
				return listJSON(c, chosen)
			}
			first := startingPoints
			if len(args) > 0 {
				first = nil
			}
			groups := grouped(chosen, first)
			if both := p.table.Comparisons(); len(args) == 0 && len(both) > 0 {
				groups = append(groups, compared(both))
			} else if len(args) == 1 && p.comparisons(args[0]) != nil {
				groups = []group{compared(p.comparisons(args[0]))}
			}
			if p.table.BuiltIn() {
				for i := range groups {
					groups[i].note = groupNotes[groups[i].title]
				}
			}
			return writeGroups(c.OutOrStdout(), groups)
		},
	}
	c.Flags().BoolVar(&asJSON, "json", false, "print the scenarios as a JSON array")
	return c
}

// search returns the scenarios that any of the arguments names as a pattern or a group, or describes as a word.
func (p *program) search(args []string) (scenarios.Table, error) {
	if len(args) == 0 {
		return p.table, nil
	}
	var found []*scenarios.Scenario
	for _, arg := range args {
		if group := strings.TrimSuffix(arg, "/") + "/..."; slices.Contains(p.groups(), group) &&
			len(p.filter(func(name string) bool { return name == arg })) == 0 {
			arg = group
		}
		matches, err := p.match(arg)
		if err != nil {
			matches = slices.DeleteFunc(slices.Clone(p.table), func(s *scenarios.Scenario) bool {
				return !beginsWord(s.Name+" "+s.Doc, arg)
			})
		}
		if len(matches) == 0 {
			return nil, err
		}
		found = append(found, matches...)
	}
	return slices.DeleteFunc(slices.Clone(p.table), func(s *scenarios.Scenario) bool {
		return !slices.Contains(found, s)
	}), nil
}

// beginsWord reports whether a word of text begins with prefix, in any case: "lock" is in "unsafe-lock", not "clock".
func beginsWord(text, prefix string) bool {
	text, prefix = strings.ToLower(text), strings.ToLower(prefix)
	inWord := false
	for i, r := range text {
		if !inWord && prefix != "" && strings.HasPrefix(text[i:], prefix) {
			return true
		}
		inWord = unicode.IsLetter(r) || unicode.IsDigit(r)
	}
	return false
}

// groupNotes says for the groups of the built-in table that they run no real server.
var groupNotes = map[string]string{
	"raft/kv/...": "schism's own Raft, with a store like etcd's",
	"etcd/...":    "schism's model of etcd, not the real server",
	"zab/zk/...":  "schism's model of ZooKeeper, not the real server",
	"outage/...":  "published outages, on schism's models",
}

// startingPoints are the built-in scenarios for new users: partitions, known bugs, random faults.
var startingPoints = []string{"raft/kv/update-delete", "raft/kv/split-brain", "raft/kv/split-2-3", "raft/kv/canary",
	"raft/kv/swarm", "zab/zk/split-2-3"}

// group is a part of the list, with a title and a line for each name.
type group struct {
	// note follows the title, and is printed even if this is the only group.
	title, note string
	// lines holds pairs of a name and its description.
	lines [][2]string
}

// grouped returns the scenarios by the beginning of their names. Those with the names in first form the first group, in
// that order.
func grouped(chosen []*scenarios.Scenario, first []string) []group {
	groups := []group{{title: "Start here"}}
	for _, name := range first {
		if i := slices.IndexFunc(chosen, func(s *scenarios.Scenario) bool { return s.Name == name }); i >= 0 {
			groups[0].add(chosen[i])
		}
	}
	for _, s := range chosen {
		if slices.Contains(first, s.Name) {
			continue
		}
		title := path.Dir(s.Name) + "/..."
		i := slices.IndexFunc(groups, func(g group) bool { return g.title == title })
		if i < 0 {
			i, groups = len(groups), append(groups, group{title: title})
		}
		groups[i].add(s)
	}
	return slices.DeleteFunc(groups, func(g group) bool { return len(g.lines) == 0 })
}

// add appends a line for the scenario s.
func (g *group) add(s *scenarios.Scenario) { g.lines = append(g.lines, [2]string{s.Name, s.Doc}) }

// compared returns the group of the comparisons.
func compared(all []scenarios.Comparison) group {
	g := group{title: "Raft and ZAB side by side, for run only"}
	for _, both := range all {
		g.lines = append(g.lines, [2]string{both.Name, both.Raft.Name + " and " + both.ZAB.Name})
	}
	return g
}

// mustBeFound ends the description of a scenario that is expected to fail.
const mustBeFound = "(must be found)"

// writeGroups prints the groups, with their titles if there are several.
func writeGroups(out io.Writer, groups []group) error {
	var b strings.Builder
	width := 0
	for _, g := range groups {
		for _, line := range g.lines {
			width = max(width, len(line[0]))
		}
	}
	for i, g := range groups {
		if i > 0 {
			b.WriteString("\n")
		}
		if g.note != "" {
			fmt.Fprintf(&b, "%-*s  (%s)\n", width, g.title, g.note)
		} else if len(groups) > 1 {
			b.WriteString(g.title + "\n")
		}
		for _, line := range g.lines {
			fmt.Fprintf(&b, "%-*s  %s\n", width, line[0], line[1])
		}
	}
	if strings.Contains(b.String(), mustBeFound) {
		b.WriteString("\n" + mustBeFound + ": the scenario is broken on purpose, and a hunt must find its violation\n")
	}
	return printForPeople(out, b.String())
}

func listJSON(c *cobra.Command, chosen []*scenarios.Scenario) error {
	all := []listed{}
	for _, s := range chosen {
		all = append(all, listed{Name: s.Name, Doc: s.Doc, Servers: s.Servers, Clients: s.Clients,
			Seconds: s.Length().Seconds(), Marks: append([]string{}, s.Want...), Mutant: s.Mutant()})
	}
	enc := json.NewEncoder(c.OutOrStdout())
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	return enc.Encode(all)
}
