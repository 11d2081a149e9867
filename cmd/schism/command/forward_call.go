package command

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// call is a command line in its parts.
type call struct {
	verb     string
	operands []string
	flags    []givenFlag
	// takesPatterns is set if the operands select scenarios. Otherwise a folder among them holds cases.
	takesPatterns bool
}

// givenFlag is a flag with its value, as the user has spelled it.
type givenFlag struct {
	name, value      string
	isPath, isSwitch bool
}

// parseCall splits a command line by the flags of its subcommand.
func (p *program) parseCall(args []string) (call, error) {
	c, rest, err := p.newRoot().Find(args)
	if err != nil {
		return call{}, err
	}
	parsed := call{verb: c.Name(), takesPatterns: acceptsPatterns(c)}
	err = c.Flags().ParseAll(rest, func(f *pflag.Flag, value string) error {
		kind, _ := pflag.UnquoteUsage(f)
		parsed.flags = append(parsed.flags, givenFlag{name: f.Name, value: value,
			isPath: kind == "file" || kind == "directory", isSwitch: f.NoOptDefVal != ""})
		return nil
	})
	parsed.operands = c.Flags().Args()
	return parsed, err
}

// acceptsPatterns reports whether a subcommand takes several scenarios, as its usage line says.
func acceptsPatterns(c *cobra.Command) bool { return strings.Contains(c.Use, "PATTERN") }

// words returns c as a command line.
func (c call) words() []string {
	words := []string{c.verb}
	for _, f := range c.flags {
		words = append(words, "--"+f.name+"="+f.value)
	}
	if slices.ContainsFunc(c.operands, func(operand string) bool { return strings.HasPrefix(operand, "-") }) {
		words = append(words, "--")
	}
	return append(words, c.operands...)
}

// withAbsolutePaths returns a command line that names the same files in any folder.
func (p *program) withAbsolutePaths(args []string) []string {
	c, err := p.parseCall(args)
	if err != nil {
		return args // the test will refuse them, with its own message
	}
	for i, f := range c.flags {
		if f.isPath && f.value != "" && f.value != "-" {
			c.flags[i].value, _ = filepath.Abs(f.value)
		}
		if file, isFile := strings.CutPrefix(f.value, "@"); isFile && f.name == faultsFlag {
			file, _ = filepath.Abs(file)
			c.flags[i].value = "@" + file
		}
	}
	for i, operand := range c.operands {
		if !c.takesPatterns && (namesCase(operand) || exists(operand)) {
			c.operands[i], _ = filepath.Abs(operand)
		}
	}
	return c.words()
}
