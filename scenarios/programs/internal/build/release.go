package build

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"schism/scenarios/tool/cachedir"
	"schism/scenarios/tool/gotool"
)

// exactVersion excludes queries such as "latest" and "v3.5", whose meaning changes over time.
var exactVersion = regexp.MustCompile(`^v\d+\.\d+\.\d+([-+][\w.+-]+)?$`)

// selectRelease moves t to a module in the cache that requires only one version of a package, which therefore gets the
// dependencies that it was released with. Unlike go install, this accepts a release with replace directives.
func (t *toolchain) selectRelease(cache, pkg, version string) error {
	if !exactVersion.MatchString(version) {
		return fmt.Errorf("want an exact version such as v1.2.3 after the @, not %q", version)
	}
	module := filepath.Join(cache, "module-"+cachedir.Hash(fmt.Append(nil, pkg, version, t.GOVERSION)))
	t.env = []string{"GOWORK=off"}
	defer func() { t.dir = module }()
	if _, err := os.Stat(module); err == nil {
		return nil
	}
	work, err := os.MkdirTemp(cache, cachedir.Draft)
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	t.dir = work
	for _, args := range [][]string{{"mod", "init", "release"}, {"get", "--", pkg + "@" + version}} {
		if _, err := gotool.Output(t.command(args...)); err != nil {
			return err
		}
	}
	if err := os.Rename(work, module); !os.IsExist(err) { // a concurrent build may have been faster
		return err
	}
	return nil
}
