package command

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/scenarios/tool"
	"schism/sim/printable"
)

func (p *program) newIncidents() *cobra.Command {
	return &cobra.Command{
		Use:   "incidents [NAME]",
		Short: "Show published outages as runs that can be repeated",
		Long: "Incidents lists published outages. If you name one, it prints the public account, the timeline of\n" +
			"a run with the same faults, and the effect on clients. Each outage is also a scenario with the\n" +
			"name outage/NAME, which you can run, trace and save like any other.",
		Args: takes(0, 1),
		RunE: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return p.listIncidents(c.OutOrStdout())
			}
			return p.tellIncident(c.OutOrStdout(), args[0])
		},
	}
}

// listIncidents prints the name of each incident, where it happened, and a description on one line.
func (p *program) listIncidents(out io.Writer) error {
	g := group{}
	for i := range tool.Incidents {
		incident := &tool.Incidents[i]
		g.lines = append(g.lines, [2]string{incident.Name, incident.Where}, [2]string{"", incident.Title()})
	}
	if err := writeGroups(out, []group{g}); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "\nto show one   %s\n", p.again("incidents", tool.Incidents[0].Name))
	return err
}

// tellIncident prints the story of the incident with the given name, and the commands that repeat and change its run.
func (p *program) tellIncident(out io.Writer, name string) error {
	name = strings.TrimPrefix(name, "outage/") // as list prints it
	at := slices.IndexFunc(tool.Incidents, func(i tool.Incident) bool { return i.Name == name })
	if at < 0 {
		var names []string
		for i := range tool.Incidents {
			names = append(names, tool.Incidents[i].Name)
		}
		return fmt.Errorf("unknown incident %s%s; see %s", printable.Excerpt(name), printable.Suggest(name, names),
			p.again("incidents"))
	}
	i := &tool.Incidents[at]
	run := []string{i.Scenario().Name, "--seed", fmt.Sprint(i.Seed)}
	return printForPeople(out, fmt.Sprintf("%s\nas a diagram %s\nall events   %s\nto change it %s\n", i.Story(),
		p.again("show", run...), p.again("run", append(run, "--trace")...),
		p.again("save", append(run, "-o", name+".txtar")...)))
}
