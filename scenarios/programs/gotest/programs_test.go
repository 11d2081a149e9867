package gotest

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"schism/scenarios/programs/internal/guest/wire"
)

func TestProgramIsChosenByItsNameAndItsFolders(t *testing.T) {
	main := &fstest.MapFile{Data: []byte("package main\nfunc main() {}")}
	mains := findMains(fstest.MapFS{
		"main.go": main, "cmd/kv/server.go": main, "cmd/kv/other.go": {Data: []byte("package main")},
		"labs/raftd.go": main, "labs/kvd.go": main, "a/twin/main.go": main, "b/twin/main.go": main,
		"cmd/typo/main.go": {Data: []byte("package main\nfunc main() { if }")}, "tested/main_test.go": main,
		"library/a.go":  {Data: []byte("// It is no package main.\npackage library\nfunc main() {}")},
		"nested/go.mod": {}, "nested/main.go": main, "vendor/tool/main.go": main, ".git/hook/main.go": main,
	}, "example.org/store/v2")
	for file, want := range map[string]string{
		"/src/bin/store": "[.]", "/src/bin/kv": "[cmd/kv]", "/src/bin/server": "[cmd/kv]", "/src/typo": "[cmd/typo]",
		"/src/main/raftd": "[labs/raftd.go]", "/src/m/b/twin": "[b/twin]", "/src/m/a/twin/twin": "[a/twin]",
		"/src/m/twin": "[a/twin b/twin]", "/src/other": "[]", "/src/labs": "[]", "/src/tested": "[]",
		"/src/library": "[]", "/src/nested": "[]", "/src/tool": "[]", "/src/hook": "[]",
	} {
		if got := fmt.Sprint(bestMains(mains, file)); got != want {
			t.Errorf("%s: got %s, want %s", file, got, want)
		}
	}
}

func TestGoCommandIsReadOrRefusedByName(t *testing.T) {
	for line, want := range map[string]string{
		"go build":                            "sub as sub, [./sub]",
		"go build -v -o /out/x ../cmd/kv":     "cmd/kv as kv, [/out/x]",
		"go build -C .. -o bin/ ./cmd/kv":     "cmd/kv as kv, [../bin/]",
		"go build -o x m.org/a":               ". as a, [./x]",
		"go run main.go -port 1":              "sub/main.go as main, [-port 1]",
		"GOOS=linux go run -tags a -race . x": "sub as sub, [x] with a and -race",
		"go":                                  "the go command",
		"go test -c":                          "go test",
		"go build -cover .":                   "go build with the flag -cover",
		"go build -o":                         "go build with the flag -o",
		"go run -C .. .":                      "go run with the flag -C",
		"go build ./...":                      "go build with several packages or files",
		"go build . ..":                       "go build with several packages or files",
		"go run a.go b.go":                    "go run with several packages or files",
		"go run /out/a.go":                    "go run with /out/a.go, which is outside the module",
		"go run m.org/ab":                     "go run with m.org/ab, which is outside the module",
		"GOOS=windows go build":               "go build with GOOS=windows",
	} {
		env, _, _ := strings.Cut(line, "go")
		args := strings.Fields(line[len(env):])
		command := wire.Command{Dir: "/src/m.org/a/sub", Env: strings.Fields(env), Args: args}
		call, err := parseGoCall(command, "/src/m.org/a")
		got := fmt.Sprint(call.request.Source, " as ", call.name, ", ", call.args)
		if call.request.Race {
			got += " with " + call.request.Tags + " and -race"
		}
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestStubNamesOnlyASourceInTheModule(t *testing.T) {
	request := buildRequest{Source: "cmd/kv", LDFlags: `-X "a=b c"`, Race: true}
	if got, ok := parseStub(request.stub()); !ok || got != request {
		t.Errorf("got %+v, %v", got, ok)
	}
	for _, text := range []string{"", "#!/bin/sh", stubPrefix + "{", buildRequest{Source: "../other"}.stub()} {
		if _, ok := parseStub(text); ok {
			t.Errorf("%q is accepted", text)
		}
	}
}
