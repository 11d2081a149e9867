package command

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"schism/cmd/internal/extension"
	"schism/scenarios"
)

// MainExtended is [Main] with more subcommands, which replace those of the same names. It is exported for schism's own
// packages only.
func MainExtended(table scenarios.Table, extend func(extension.Host) extension.Group) {
	p := newProgram(table, os.Args[0])
	p.name = strings.TrimSuffix(filepath.Base(os.Args[0]), ".exe")
	p.extension = extend(extension.Host{
		Table: table, Choose: p.chooseForHunt, Build: p.build, Command: p.again,
		Result:      func(r *scenarios.HuntReport) *scenarios.Result { return p.resultOf(r, p.name) },
		HuntJSON:    func(r *scenarios.HuntReport, result *scenarios.Result) any { return huntObject(r, result) },
		Exit:        exitOf,
		Interrupted: exitInterrupted,
	})
	p.main()
}

// addExtension adds the subcommands of the extension, if there is one.
func (p *program) addExtension(root *cobra.Command) {
	g := p.extension
	if len(g.Commands) == 0 {
		return
	}
	root.AddGroup(&cobra.Group{ID: g.Title, Title: g.Title + ":"})
	for _, c := range g.Commands {
		if old, _, err := root.Find([]string{c.Name()}); err == nil && old != root {
			root.RemoveCommand(old)
		}
		c.GroupID = g.Title
		neverForward(c)
		root.AddCommand(c)
	}
}
