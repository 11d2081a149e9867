package overlay

import (
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"
)

// declarations parses the added files whose names have a prefix, and returns the fields of each struct, as names with
// types, and the names in each group of constants by its first name. Each also has the value of that first constant.
func declarations(t *testing.T, prefix string) map[string][]string {
	found := map[string][]string{}
	for name, text := range added(Mode{}) {
		if !strings.HasPrefix(name, prefix) {
			continue
		}
		f, err := parser.ParseFile(token.NewFileSet(), name, text, 0)
		if err != nil {
			t.Fatal(err)
		}
		for n := range ast.Preorder(f) {
			switch n := n.(type) {
			case *ast.TypeSpec:
				if s, ok := n.Type.(*ast.StructType); ok {
					for _, field := range s.Fields.List {
						for _, id := range field.Names {
							found[n.Name.Name] = append(found[n.Name.Name], id.Name+" "+types.ExprString(field.Type))
						}
					}
				}
			case *ast.GenDecl:
				var names []string
				for _, spec := range n.Specs {
					if v, ok := spec.(*ast.ValueSpec); ok && n.Tok == token.CONST {
						names = append(names, v.Names[0].Name)
						if len(v.Values) > 0 {
							found["value of "+v.Names[0].Name] = []string{types.ExprString(v.Values[0])}
						}
					}
				}
				if names != nil {
					found[names[0]] = names
				}
			}
		}
	}
	return found
}

// The runtime cannot import the kernel, so both declare the types and numbers that they share.
func TestRuntimeAndKernelAgree(t *testing.T) {
	hooks, guest := declarations(t, "runtime/"), declarations(t, "internal/schism/")
	guest["lockWanted"] = declarations(t, "sync/")["simLockWanted"]
	maps.Copy(hooks, declarations(t, "testing/"))
	maps.Copy(guest, declarations(t, "internal/schism/boot/"))              // the kernel has another type mapping
	guest["TestListed"] = guest["TestListed"][:len(hooks["simTestListed"])] // the other kinds are the kernel's own
	prefix := regexp.MustCompile(`\b(sim|trap)`)
	plain := func(list []string) []string {
		list = slices.Clone(list)
		for i := range list {
			list[i] = strings.ToLower(prefix.ReplaceAllString(list[i], ""))
		}
		return list
	}
	for hook, name := range map[string]string{
		"simControls": "Controls", "simArgs": "Call", "simPollOpen": "pollOpen", "simUniform": "Uniform",
		"value of simPollOpen": "value of pollOpen", "value of simFirstPatience": "value of newLoop",
		"simTestListed": "TestListed", "simLockWanted": "lockWanted", "value of simSourceRoot": "value of SourceRoot",
		"simMapping": "mapping", "simWait": "Wait", "simOwner": "Owner",
	} {
		if diff := cmp.Diff(plain(hooks[hook]), plain(guest[name])); diff != "" || len(hooks[hook]) == 0 {
			t.Errorf("%s and %s differ or are missing:\n%s", hook, name, diff)
		}
	}
}

func TestHooksAreFormatted(t *testing.T) {
	err := fs.WalkDir(hooks, "hooks", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, _ := hooks.ReadFile(name)
		formatted, err := format.Source(text)
		if diff := cmp.Diff(string(text), string(formatted)); err != nil || diff != "" {
			t.Errorf("%s: %v\n%s", name, err, diff)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestIdentityFollowsTheModeAndTheFilesThatChange(t *testing.T) {
	identity := func(mode Mode, file, text string) string {
		return string(Identity(fstest.MapFS{file: {Data: []byte(text)}}, mode))
	}
	for file, matters := range map[string]bool{
		"runtime/proc.go": true, "internal/runtime/maps/new.go": true, "sort/sort.go": false,
	} {
		if differs := identity(Mode{}, file, "a") != identity(Mode{}, file, "b"); differs != matters {
			t.Errorf("a change of %s changes the identity: got %v, want %v", file, differs, matters)
		}
	}
	if identity(Mode{}, "a", "") == identity(Mode{Cover: true}, "a", "") {
		t.Error("two modes have one identity")
	}
}
