package command

import (
	"io"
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
		Table: table, Choose: p.choose, Build: p.build, Command: p.again,
		WriteHunt:   func(w io.Writer, r *scenarios.HuntReport) error { return p.writeMerged(w, r, r.Verdict()) },
		HuntJSON:    func(r *scenarios.HuntReport) any { return huntObject(r) },
		Exit:        func(r *scenarios.HuntReport) error { return verdictCode(r.Verdict()) },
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
		root.AddCommand(c)
	}
}
