package command

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"go/build"
	"go/format"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"text/template"

	"github.com/spf13/cobra"

	"schism/scenarios/tool/entrypoint"
)

//go:embed init_test.go.txt
var starterTest string

// starter holds the parameters of starterTest.
type starter struct {
	// Package is the name of the test's package, and Location the fields that name the server's.
	Package, Location string
	Servers           uint8
	Port              uint16
	// Lease is a key of leaseDependencies, or "" for a server with clients.
	Lease string
}

// leaseDependencies maps the values of --lease to their lines in the test.
var leaseDependencies = map[string]string{
	"etcd":       "programs.EtcdDependency(1), // at etcd:2379",
	"redis":      "programs.RedisDependency(), // at redis:6379",
	"kubernetes": "programs.KubernetesDependency(), // for rest.InClusterConfig",
}

// Dependency returns the line for the program that grants the lease.
func (s starter) Dependency() string { return leaseDependencies[s.Lease] }

// toCheck returns the parts of the test that the user must adapt.
func (s starter) toCheck() string {
	if s.Lease != "" {
		return "claim and Args"
	}
	return "claim, Args and Clients"
}

// Cluster reports whether there is more than one server.
func (s starter) Cluster() bool { return s.Servers > 1 }

// MayBeDown returns the servers that the test expects the cluster to do without: a minority, or a backup's primary.
func (s starter) MayBeDown() uint8 { return max(1, (s.Servers-1)/2) }

func (p *program) newInit() *cobra.Command {
	s := starter{Package: "main_test", Location: `Package: "."`}
	var module, from string
	c := &cobra.Command{
		Use:   "init DIRECTORY",
		Short: "Write a starter test for a Go server",
		Long: "Init writes a test that runs the unmodified main package in DIRECTORY under the default faults.\n" +
			"It assumes a linearizable key-value service over HTTP. Its comments show how to claim less, and\n" +
			"how to use another protocol.\n\n" +
			"With --module, the test gets a module of its own, so your module does not depend on schism.\n" +
			"Without that flag, init writes schism_test.go into DIRECTORY. No existing file is changed.",
		Example: "  schism init ./cmd/myserver --module simulation\n  schism init . --servers 1 --port 9000",
		Args:    takes(1, 1),
		RunE: func(c *cobra.Command, args []string) error {
			switch {
			case s.Servers == 0 || s.Servers > 64 || s.Port == 0:
				return errors.New("want --servers from 1 to 64, and --port from 1 to 65535")
			case s.Lease != "" && s.Dependency() == "":
				return fmt.Errorf("want etcd, redis or kubernetes for --lease, not %q", s.Lease)
			case s.Lease != "" && c.Flags().Changed("port"):
				return errors.New("--lease writes a test without clients, which needs no --port")
			case from != "" && module == "":
				return errors.New("--from needs --module")
			}
			dir := args[0]
			err := checkMainPackage(args[0])
			if err == nil && module != "" {
				dir = module
				err = s.writeModule(c, module, args[0], from)
			} else if err == nil {
				err = s.write(dir)
			}
			if unshared, ok := errors.AsType[unsharedError](err); ok {
				p.warn(c, dir, "cannot import the server's packages yet; after you add such an import, run "+
					"go mod tidy there\n"+unshared.Error())
			} else if err != nil {
				return err
			}
			if module == "" && builtFrom() == "" {
				p.warn(c, dir, "the test imports schism; unless your module has that, use --module and --from")
			} else if module == "" {
				p.warn(c, dir, "the test imports schism; unless your module has that, use --module")
			}
			if folder := localFolder(from); folder != from {
				p.warn(c, dir, "Go cannot download from a file URL, so the module uses the folder "+folder+
					", which other computers may lack")
			}
			_, err = fmt.Fprintf(c.OutOrStdout(), "wrote %s\nCheck its %s, then run: %s\n",
				filepath.Join(dir, starterFile), s.toCheck(), p.again("ci", folderForCI(dir)))
			return err
		},
	}
	c.Flags().Uint8Var(&s.Servers, "servers", 3, "the `number` of servers")
	c.Flags().Uint16Var(&s.Port, "port", 8080, "the `port` on which the program serves HTTP")
	c.Flags().StringVar(&s.Lease, "lease", "",
		"test workers that take a lock or lease from this `service`: etcd, redis or kubernetes")
	c.Flags().StringVar(&module, "module", "", "write the test as a nested module into this new `directory`")
	c.Flags().StringVar(&from, "from", "",
		"the `source` of schism for --module: a clone, or a git URL[@revision]; by default this command's")
	return c
}

// folderForCI returns the operand with which ci finds the test in dir. That is "." unless the test is outside of the
// current folder, or that has another test too.
func folderForCI(dir string) string {
	folder := relativePath(".", dir)
	if found := entrypoint.Below("."); len(found) == 1 && relativePath(".", found[0]) == folder {
		return "."
	}
	return folder
}

const starterFile = "schism_test.go"

// checkMainPackage returns an error unless dir holds a main package.
func checkMainPackage(dir string) error {
	if _, err := os.ReadDir(dir); err != nil {
		return fmt.Errorf("want the directory of a main package: %w", err)
	}
	linux := build.Default
	linux.GOOS = "linux"
	pkg, err := linux.ImportDir(dir, 0)
	_, isEmpty := errors.AsType[*build.NoGoError](err)
	switch {
	case isEmpty:
		err = fmt.Errorf("%w, want a main package", err)
	case err == nil && !pkg.IsCommand():
		err = fmt.Errorf("%s holds package %s, want a main package", dir, pkg.Name)
	default:
		return err
	}

	found, areExamples := mainPackagesBelow(linux, dir)
	if len(found) > 0 {
		err = fmt.Errorf("%w, such as %s", err, strings.Join(found, " or "))
	}

	// The main packages of a library are mostly tools, and no servers.
	if !isEmpty || areExamples {
		err = fmt.Errorf("%w\nTo test a library, write a small server around it. Copy this file of schism's source, "+
			"and adapt its calls:\n  %s", err, libraryExample)
	}
	return err
}

// libraryExample is the path of a server around a library, in the source of schism.
const libraryExample = "scenarios/programs/examples/library/main.go"

// isExample reports whether some part of a relative path is a usual name for examples, such as _examples.
func isExample(folder string) bool {
	return slices.ContainsFunc(strings.Split(folder, "/"), func(name string) bool {
		return slices.Contains([]string{"example", "demo", "sample"}, strings.TrimSuffix(strings.Trim(name, "_"), "s"))
	})
}

// mainPackagesBelow returns a few folders with main packages, at most two levels below dir, and those in cmd first.
// It also reports whether dir has no main packages but examples.
func mainPackagesBelow(c build.Context, dir string) (found []string, areExamples bool) {
	const most = 3
	areExamples = true
	for _, pattern := range []string{"cmd/*", "*", "*/*"} {
		names, _ := fs.Glob(os.DirFS(dir), pattern)
		for _, name := range names {
			folder := filepath.Join(dir, name)
			p, err := c.ImportDir(folder, 0)
			if err == nil && p.IsCommand() && !slices.Contains(found, shellWord(folder)) {
				found = append(found, shellWord(folder))
				areExamples = areExamples && isExample(name)
			}
		}
	}
	return found[:min(most, len(found))], areExamples
}

// write creates the test in dir.
func (s starter) write(dir string) error {
	var b bytes.Buffer
	if err := template.Must(template.New("").Parse(starterTest)).Execute(&b, s); err != nil {
		return err
	}
	text, err := format.Source(b.Bytes())
	if err != nil {
		return err
	}
	name := filepath.Join(dir, starterFile)
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s exists; edit or remove it", name)
	} else if err != nil {
		return err
	}
	_, err = f.Write(text)
	return errors.Join(err, f.Close())
}
