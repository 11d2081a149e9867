package command

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"schism/scenarios/harness"
	"schism/sim/lazyregexp"
)

func newVersion() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the versions of schism, of Go and of the case format",
		Args:  takes(0, 0),
		RunE: func(c *cobra.Command, _ []string) error {
			_, err := fmt.Fprint(c.OutOrStdout(), versionText())
			return err
		},
	}
}

// versionText returns the version of the module schism, its commit, the version of Go, and the schema and the
// simulator of cases, one a line.
func versionText() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	version, commit := moduleVersion(info)
	return fmt.Sprintf("schism  %s\ncommit  %s\ngo      %s %s/%s\ncases   schema %d, simulator %d\n", version, commit,
		runtime.Version(), runtime.GOOS, runtime.GOARCH, harness.CaseSchema, harness.Simulator)
}

// pseudoVersion matches the version that Go gives to a commit without a tag. It ends in the first 12 digits of the
// commit.
var pseudoVersion = lazyregexp.New(`[-.][0-9]{14}-([0-9a-f]{12})(\+|$)`)

// moduleVersion returns the version and the commit of the module schism in a program. The program may belong to another
// module, which requires schism.
func moduleVersion(info *debug.BuildInfo) (version, commit string) {
	const unknown = "unknown"
	module := info.Main
	for _, d := range info.Deps {
		if d.Path == "schism" {
			module = *d
		}
	}
	if module.Replace != nil {
		module = *module.Replace
	}
	version, commit = cmp.Or(module.Version, "(devel)"), unknown
	if m := pseudoVersion.FindStringSubmatch(version); m != nil {
		commit = m[1]
	}
	if info.Main.Path != "schism" {
		return version, commit
	}
	modified := ""
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			commit = s.Value
		case s.Key == "vcs.modified" && s.Value == "true":
			modified = ", modified"
		}
	}
	if commit == unknown && version == "(devel)" {
		return version, "unknown (go build records it in a git repository, go run does not)"
	}
	return version, commit + modified
}
