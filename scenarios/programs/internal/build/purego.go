package build

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"schism/scenarios/tool/cachedir"
	"schism/scenarios/tool/gotool"
)

// The go command has the race detector only with cgo, but C code bypasses the simulated kernel. So the overlay of such
// a build gives each package outside the runtime the files that it has without cgo.

// withCgo is the variable of the environment that turns on cgo.
const withCgo = "CGO_ENABLED=1"

// selectedFiles is a package with the files that its build constraints select.
type selectedFiles struct {
	ImportPath, Dir string
	Standard        bool
	Module          struct{ Path, Version, Dir, GoMod string }

	GoFiles, TestGoFiles, XTestGoFiles, SFiles, SysoFiles               []string
	CgoFiles, CFiles, CXXFiles, MFiles, FFiles, SwigFiles, SwigCXXFiles []string
}

// names returns the files of p, with those of its tests if isTested is set.
func (p *selectedFiles) names(isTested bool) []string {
	names := slices.Concat(p.GoFiles, p.SFiles, p.SysoFiles, p.CgoFiles, p.CFiles, p.CXXFiles, p.MFiles, p.FFiles,
		p.SwigFiles, p.SwigCXXFiles)
	if isTested {
		names = slices.Concat(names, p.TestGoFiles, p.XTestGoFiles)
	}
	return names
}

// selectFiles returns the files of the given packages by their import paths, under additional variables.
func (t *toolchain) selectFiles(s Source, packages []listed, env ...string) (map[string]selectedFiles, error) {
	args := []string{"-e", "-find", "-json", "--"}
	for _, p := range packages {
		isGenerated := s.Test && strings.HasSuffix(p.ImportPath, ".test")
		isRuntime := p.Standard && strings.HasPrefix(p.ImportPath, "runtime")
		if !isGenerated && !isRuntime {
			args = append(args, p.folderName())
		}
	}
	cmd := t.listCommand(s, args...)
	cmd.Env = append(cmd.Env, env...)
	selected, err := readList[selectedFiles](cmd)

	all := map[string]selectedFiles{}
	for _, p := range selected {
		all[p.ImportPath] = p
	}
	return all, err
}

// hideCgo extends o so that a build with cgo has the files that the packages have without it.
func (t *toolchain) hideCgo(o *ownOverlay, s Source, packages []listed, cache string) error {
	pure, pureErr := t.selectFiles(s, packages)
	mixed, mixedErr := t.selectFiles(s, packages, withCgo)
	if err := cmp.Or(pureErr, mixedErr); err != nil {
		return err
	}

	tested := strings.TrimSuffix(packages[len(packages)-1].ImportPath, ".test")
	var replacements []string
	for _, name := range slices.Sorted(maps.Keys(pure)) {
		p, other := pure[name], mixed[name]
		isTested := s.Test && name == tested
		want, got := p.names(isTested), other.names(isTested)
		// The overlay of the standard library has its own versions of files, which must stay.
		if slices.Equal(want, got) || p.Standard && len(other.CgoFiles) == 0 {
			continue
		}

		dir := p.Dir
		if strings.HasPrefix(dir, t.GOMODCACHE+string(filepath.Separator)) {
			root, err := linkModule(cache, p.Module.Dir)
			if err != nil {
				return err
			}
			o.Replace[filepath.Join(root, "go.mod")] = p.Module.GoMod // an old module has none in its folder
			replacements = append(replacements, "-replace="+p.Module.Path+"@"+p.Module.Version+"="+root)
			dir = root + strings.TrimPrefix(dir, p.Module.Dir)
		}
		if err := o.selectPure(dir, want, got); err != nil {
			return err
		}
	}
	return t.replaceModules(o, s, replacements)
}

// selectPure makes a build with cgo select the files want in dir, where it would select got.
func (o *ownOverlay) selectPure(dir string, want, got []string) error {
	for _, name := range got {
		if !slices.Contains(want, name) {
			o.Replace[filepath.Join(dir, name)] = ""
		}
	}

	for _, name := range want {
		if slices.Contains(got, name) {
			continue
		}
		file := filepath.Join(dir, name)
		text, err := os.ReadFile(cmp.Or(o.Replace[file], file))
		if err != nil {
			return err
		}
		if _, err := o.write(file, withoutCgoTag(string(text))); err != nil {
			return err
		}
	}
	return nil
}

var (
	packageClause  = regexp.MustCompile(`(?m)^package\s|\z`)
	constraintLine = regexp.MustCompile(`(?m)^\s*//(go:build|\s*\+build)\s.*`)
	cgoTag         = regexp.MustCompile(`\bcgo\b`)
)

// withoutCgoTag returns a source file whose build constraints have a tag that is never set in place of cgo. Their
// other terms stay, since a release of Go among them selects the version of the language.
func withoutCgoTag(text string) string {
	end := packageClause.FindStringIndex(text)[0]
	return constraintLine.ReplaceAllStringFunc(text[:end], func(line string) string {
		return cgoTag.ReplaceAllString(line, "schism_never")
	}) + text[end:]
}

// linkModule returns another name for the folder of a downloaded module, since the go command refuses to overlay files
// in the module cache. The binary records that name, so it is the same in each build.
func linkModule(cache, dir string) (string, error) {
	entry := filepath.Join(cache, "module-"+cachedir.Hash([]byte(dir)))
	if err := os.MkdirAll(entry, 0o777); err != nil {
		return "", err
	}
	cachedir.MarkUsed(entry)

	link := filepath.Join(entry, "source")
	if err := os.Symlink(dir, link); err != nil && !os.IsExist(err) {
		return "", err
	}
	return link, nil
}

// replaceModules adds a copy of go.work, or else of go.mod, to o, and edits it with the given flags -replace.
func (t *toolchain) replaceModules(o *ownOverlay, s Source, flags []string) error {
	if len(flags) == 0 {
		return nil
	}

	kind := "work"
	file, err := gotool.Output(t.command("env", "GOWORK"))
	if file = strings.TrimSpace(file); err == nil && (file == "" || file == "off") {
		kind = "mod"
		file, err = gotool.Output(t.listCommand(s, "-m", "-f", "{{.GoMod}}"))
	}
	if err != nil {
		return err
	}
	if file = strings.TrimSpace(file); !filepath.IsAbs(file) { // it is the value of -modfile
		if file, err = filepath.Abs(filepath.Join(t.dir, file)); err != nil {
			return err
		}
	}

	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	edited, err := o.write(file, string(text))
	if err != nil {
		return err
	}
	_, err = gotool.Output(t.command(slices.Concat([]string{kind, "edit"}, flags, []string{edited})...))
	return err
}
