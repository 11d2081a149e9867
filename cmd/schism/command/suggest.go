package command

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"schism/checker/reference"
	"schism/sim/printable"
)

// knownVerb refuses arguments of the root command: they are verbs that do not exist.
func (p *program) knownVerb(root *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if args[0] == "compare" && len(p.table.Comparisons()) > 0 {
		return fmt.Errorf("unknown command %q for %q; to see two protocols side by side, use: %s", args[0],
			root.Name(), p.again("run", p.comparing(args[1:])...))
	}
	if args[0] == "film" || args[0] == "watch" {
		return fmt.Errorf("unknown command %q for %q; %s", args[0], root.Name(), adviceOnFilms)
	}
	var verbs []string
	for _, c := range root.Commands() {
		verbs = append(verbs, c.Name())
	}
	return fmt.Errorf("unknown command %q for %q%s", args[0], root.Name(), printable.Suggest(args[0], verbs))
}

// adviceOnFilms follows the error for a guess at the command that makes a film.
const adviceOnFilms = "to watch a run as a film, use: show SCENARIO --format stage --open"

// comparing returns the arguments of run for those that a user has given to "compare". It leaves out the names of
// systems, as in "compare raft zab", and adds a comparison if the others name nothing to run.
func (p *program) comparing(args []string) []string {
	given := len(args)
	args = slices.DeleteFunc(slices.Clone(args), func(arg string) bool {
		_, err := p.table.Find(arg)
		return err != nil && firstScenarios[strings.ToLower(arg)] != ""
	})
	hasOperand := len(args) > 0 && !strings.HasPrefix(args[0], "-")
	for i, arg := range args {
		if both, ok := p.comparison("compare/" + arg); ok {
			args[i] = both.Name
		}
		_, isComparison := p.comparison(args[i])
		_, err := p.table.Find(arg)
		hasOperand = hasOperand || isComparison || err == nil
	}
	if hasOperand {
		return args
	}

	// A user who names the systems means the correct ones, and the last comparison breaks both on purpose.
	if both, ok := p.comparison("compare/split-2-3"); ok && len(args) < given {
		return slices.Insert(args, 0, both.Name)
	}
	all := p.table.Comparisons()
	return slices.Insert(args, 0, all[len(all)-1].Name)
}

// refuseVerbFirst makes root report an unknown subcommand in args instead of the flags that follow it. Those flags may
// be right for the intended subcommand, and an error about them would make the user drop them.
func (p *program) refuseVerbFirst(root *cobra.Command, args []string) {
	root.SetFlagErrorFunc(func(c *cobra.Command, err error) error {
		if i := slices.Index(args, c.Flags().Arg(0)); c == root && c.Flags().NArg() > 0 && i >= 0 {
			return p.knownVerb(root, args[i:])
		}
		return flagError(c, err)
	})
}

// takes returns a check that a command has a number of arguments between least and most.
func takes(least, most int) cobra.PositionalArgs {
	return func(c *cobra.Command, args []string) error {
		if least <= len(args) && len(args) <= most {
			return nil
		}
		wanted := printable.Count(most, "argument")
		if least < most {
			wanted = "at most " + wanted
		}
		return fmt.Errorf("%s takes %s, not %d: %s %s", c.Name(), wanted, len(args), c.Parent().CommandPath(), c.Use)
	}
}

// wantedValues describes the values of flags, by the name of their type.
var wantedValues = map[string]string{
	"int": "a number", "uint64": "a number from 0 to 2^64-1", "duration": "a time such as 10s or 5m",
}

// flagError returns a clear error for a flag of c that does not exist, or has a wrong value. It suggests flags with
// similar names.
func flagError(c *cobra.Command, err error) error {
	if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		if want := wantedValues[invalid.GetFlag().Value.Type()]; want != "" {
			return fmt.Errorf("--%s: want %s, not %s", invalid.GetFlag().Name, want,
				printable.Excerpt(invalid.GetValue()))
		}
	}
	unknown, isUnknown := errors.AsType[*pflag.NotExistError](err)
	if !isUnknown {
		return err
	}
	given := cmp.Or(unknown.GetSpecifiedShortnames(), unknown.GetSpecifiedName()) // -seed is taken for five flags
	var flags []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			flags = append(flags, "--"+f.Name)
		}
	})
	if c.Name() == "run" && (given == "format" || given == "open") {
		return fmt.Errorf("%w; %s", err, adviceOnFilms)
	}
	if advice := foreignFlag(c, "--"+given, flags); advice != "" {
		return fmt.Errorf("%w; %s", err, advice)
	}
	if near := printable.Suggest("--"+given, flags); near != "" {
		return fmt.Errorf("%w%s", err, near)
	}
	return fmt.Errorf("%w; the flags of %s are %s", err, c.Name(), strings.Join(flags, ", "))
}

// foreignFlag returns advice if given means a flag that selects a run, and only other subcommands than c have it. A
// similar name among own, the flags of c, would give another run: --workers does not replace --servers.
func foreignFlag(c *cobra.Command, given string, own []string) string {
	for _, name := range slices.Concat([]string{"seed", pastFlag}, experimentFlags) {
		flag := "--" + name
		if slices.Contains(own, flag) || slices.Contains(own, flag+"s") { // hunt takes one seed as --seeds 7
			continue
		}
		near := printable.Suggest(given, append(slices.Clip(own), flag))
		isNearest := near != "" && near == printable.Suggest(given, []string{flag})
		if given != flag && !isNearest {
			continue
		}

		var takers []string
		for _, other := range c.Root().Commands() {
			if other.Flags().Lookup(name) != nil {
				takers = append(takers, other.Name())
			}
		}
		if takers != nil {
			return fmt.Sprintf("%s is a flag of %s, but not of %s", flag, printable.List(takers), c.Name())
		}
	}
	return ""
}

// groups returns the patterns for all scenarios whose names begin alike: "raft/...", "raft/kv/...".
func (p *program) groups() []string {
	var all []string
	for _, s := range p.table {
		for i, r := range s.Name {
			if group := s.Name[:i] + "/..."; r == '/' && !slices.Contains(all, group) {
				all = append(all, group)
			}
		}
	}
	return all
}

// complete offers a shell the names of scenarios, violations and case files that begin as the argument does. Where
// there are none, the shell offers directories and case files itself.
func (p *program) complete(c *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	if c.Name() == "page" || c.Name() == "serve" || c.ValidateArgs(append(args, begun)) != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	if c.Name() == "merge" || c.Name() == "check" {
		return nil, cobra.ShellCompDirectiveDefault
	}
	var names []string
	for _, s := range p.table {
		names = append(names, s.Name+"\t"+s.Doc)
	}
	switch c.Name() {
	case "run":
		for _, both := range p.table.Comparisons() {
			names = append(names, both.Name)
		}
	case "explain":
		names = append(names, reference.IDs()...)
	case "hunt", "ci", "list":
		names = append(names, "all")
		names = append(names, p.groups()...)
	}
	names = slices.DeleteFunc(names, func(n string) bool { return !strings.HasPrefix(n, begun) })
	switch c.Name() {
	case "hunt", "ci", "list", "diverge":
		return names, cobra.ShellCompDirectiveNoFileComp
	}
	if !strings.ContainsAny(begun, `*?[\`) {
		files, _ := filepath.Glob(begun + "*" + caseExtension) // which fails for wrong patterns only
		names = append(names, files...)
	}
	if len(names) == 0 {
		return []string{strings.TrimPrefix(caseExtension, ".")}, cobra.ShellCompDirectiveFilterFileExt
	}
	return names, cobra.ShellCompDirectiveDefault
}
