package command

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"

	"schism/scenarios/tool/gotool"
)

// unsharedError is the reason why a new module does not require the server's. The module works without that.
type unsharedError struct{ error }

// share lets the module in dir import the packages of m, with the versions that m uses. A client program then needs no
// go mod tidy, and shares compiled packages with the server. env is for the go commands in dir.
func (m serverModule) share(ctx context.Context, dir string, env []string) error {
	modFile := filepath.Join(dir, "go.mod")
	sumFile := filepath.Join(dir, "go.sum")
	ownMod, modErr := os.ReadFile(modFile)
	ownSum, sumErr := os.ReadFile(sumFile)
	if err := errors.Join(modErr, sumErr); err != nil {
		return err
	}

	serverSum, _ := os.ReadFile(filepath.Join(m.root, "go.sum")) // a module without dependencies has none
	err := os.WriteFile(sumFile, slices.Concat(ownSum, serverSum), 0o666)
	if err == nil {
		err = m.addRequirements(ctx, dir, env)
	}
	if err == nil || ctx.Err() != nil {
		return err
	}

	if err := errors.Join(os.WriteFile(modFile, ownMod, 0o666), os.WriteFile(sumFile, ownSum, 0o666)); err != nil {
		return err
	}
	return unsharedError{err}
}

// addRequirements is share, but leaves the files in any state if it fails.
func (m serverModule) addRequirements(ctx context.Context, dir string, env []string) error {
	before, err := gotool.ReadModule(dir)
	if err != nil {
		return err
	}
	packages, used, err := m.listUsable(ctx)
	if err != nil {
		return err
	}

	edit := []string{"mod", "edit", "-require", m.Module.Mod.Path + "@" + localVersion(m.Module.Mod.Path)}
	for _, u := range used {
		edit = append(edit, u.flags(dir, before)...)
	}
	if _, err := goOutput(ctx, dir, env, edit...); err != nil {
		return err
	}

	// The listing raises each version to the highest one that is required. Unlike go mod tidy, it keeps the
	// requirements that no import needs yet.
	list := gotool.Go(ctx, realPath(dir), slices.Concat(env, simulatedPlatform), "list", "-deps", "tool")
	list.Args = append(list.Args, packages...)
	if _, err := gotool.Output(list); err != nil {
		return err
	}

	after, err := gotool.ReadModule(dir)
	if err != nil {
		return err
	}
	if flags := heldVersions(before, after, used); flags != nil {
		if _, err := goOutput(ctx, dir, env, append([]string{"mod", "edit"}, flags...)...); err != nil {
			return err
		}
	}
	_, err = goOutput(ctx, dir, env, "mod", "download") // for the checksums of modules that only other platforms need
	return err
}

// simulatedPlatform selects the files that simulated programs are built from.
var simulatedPlatform = []string{"GOOS=linux", "CGO_ENABLED=0"}

// listedModule is a module as go list prints it.
type listedModule struct {
	Path, Version, Dir string
	// Main is set for the server's module, and for the others in its workspace.
	Main    bool
	Replace *listedModule
}

// listUsable returns the packages of m whose dependencies can all be found or downloaded, and the modules that these
// packages need. It ignores a vendor folder, which another module cannot use.
func (m serverModule) listUsable(ctx context.Context) (packages []string, used []listedModule, _ error) {
	env := slices.Concat(gotool.WorkspaceEnv(ctx, m.root), simulatedPlatform)
	out, err := goOutput(ctx, m.root, env,
		"list", "-mod=readonly", "-e", "-deps", "-json=ImportPath,Incomplete,DepOnly,Module", "./...")
	if err != nil {
		return nil, nil, err
	}

	for d := json.NewDecoder(strings.NewReader(out)); d.More(); {
		var p struct {
			ImportPath          string
			Incomplete, DepOnly bool
			Module              *listedModule
		}
		if err := d.Decode(&p); err != nil {
			return nil, nil, err
		}
		if p.Incomplete || p.Module == nil {
			continue
		}
		if !p.DepOnly {
			packages = append(packages, p.ImportPath)
		}
		if !includesModule(used, p.Module.Path) {
			used = append(used, *p.Module)
		}
	}
	return packages, used, nil
}

func includesModule(modules []listedModule, path string) bool {
	return slices.ContainsFunc(modules, func(m listedModule) bool { return m.Path == path })
}

func isReplaced(f *modfile.File, path string) bool {
	return slices.ContainsFunc(f.Replace, func(r *modfile.Replace) bool { return r.Old.Path == path })
}

// flags returns the flags of go mod edit with which f, the go.mod in dir, requires m.
func (m listedModule) flags(dir string, f *modfile.File) []string {
	version := m.Version
	target := ""
	switch r := m.Replace; {
	case m.Main:
		version = localVersion(m.Path)
		target = relativePath(dir, m.Dir)
	case r != nil && r.Version == "":
		target = relativePath(dir, r.Dir)
	case r != nil:
		target = r.Path + "@" + r.Version
	}

	flags := []string{"-require", m.Path + "@" + version}
	if target != "" && !isReplaced(f, m.Path) { // f lacks only the modules and replacements of a workspace
		flags = append(flags, "-replace", m.Path+"="+target)
	}
	return flags
}

// localVersion returns the version under which the go command requires a module that is replaced by a folder.
func localVersion(path string) string {
	_, major, _ := module.SplitPathVersion(path)
	return module.ZeroPseudoVersion(module.PathMajorPrefix(major))
}

// heldVersions returns the flags of go mod edit that give schism's dependencies their earlier code again, unless the
// server uses them.
//
// For example, a newer x/text requires a newer x/tools, though only for its generators. That would make Go compile the
// harness again. Each replacement names the raised version, and so ends with the next change of that version.
func heldVersions(before, after *modfile.File, used []listedModule) (flags []string) {
	for _, old := range before.Require {
		if includesModule(used, old.Mod.Path) || isReplaced(after, old.Mod.Path) {
			continue
		}
		for _, raised := range after.Require {
			if raised.Mod.Path == old.Mod.Path && raised.Mod.Version != old.Mod.Version {
				flags = append(flags, "-replace", raised.Mod.String()+"="+old.Mod.String())
			}
		}
	}
	return flags
}
