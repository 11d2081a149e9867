package newlogs

import (
	"go/parser"
	"go/token"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// program returns a package whose function f has the given body. The body may close f, and open other functions.
func program(body string) Files { return Files{"p/a.go": "package p\nfunc f() {\n" + body + "\n}\n"} }

var (
	unmark = strings.NewReplacer("«", "", "»", "")
	mark   = strings.NewReplacer(importRuntime, "", "defer "+end+"; ", "", "; defer "+begin, "",
		begin+"; ", "«", "; "+end, "»")
)

// marked returns the file of now, with the hushed statements in guillemets.
func marked(earlier, now Files) string {
	if text, ok := Find(earlier, now).Hushed()["p/a.go"]; ok {
		return mark.Replace(text)
	}
	return now["p/a.go"]
}

var logCalls = []string{
	`fmt.Println(x)`, `fmt.Fprintf(os.Stderr, "x")`, `_, _ = fmt.Print(x)`, `println(x)`, "log.Printf(\"%v\",\n\tx,\n)",
	`slog.InfoContext(ctx, "x")`, `s.log.With("a", 1).Error("x")`, `t.Logf("x")`, `DPrintf("x")`, `rf.dlog("x")`,
	`Debug(dVote, "x")`, `lg.Warn("x", zap.Int("a", 1))`, `zap.S().Infow("x")`, `log.Info().Int("a", 1).Msg("x")`,
	`log.Info().Send()`, `logrus.WithField("a", 1).Warningf("x")`, `r.logger.Trace("x")`, `klog.V(2).InfoS("x")`,
	`level.Info(l).Log("x")`, `spew.Dump(x)`, `defer log.Print("x")`,
}

var edits = []struct{ name, earlier, now string }{
	{"calls that do more", `a()`, `a(); log.Fatal(x); log.Panicf("x"); t.Errorf("x"); http.Error(w, x, 1); ` +
		`fmt.Fprint(w, x); c.Send(); go log.Print(x); s.login()`},
	{"new if", `a()`, `«if time.Since(x) > d { log.Print(x) } else { log.Print(y) }»; a()`},
	{"new if that returns", `a()`, `if b() { «log.Print(x)»; return }; a()`},
	{"new if that defers", `a()`, `if b() { «defer log.Print(x)» }; a()`},
	{"new loops", ``, `«for k := range m { print(k) }»; «for i := 0; i < 3; i++ { print(i) }»`},
	{"new case", `switch a() { }`, `switch a() { case 1: «print(1)» }`},
	{"select", `select { case <-c: }`, `select { case <-c: «print(1)» }`},
	{"old call in a new if", `f.Sync()`, `if f.Sync() != nil { «log.Print(x)» }`},
	{"old receive in a new if", `<-c`, `if <-c { «log.Print(x)» }`},
	{"new call that can fail", ``, `if err := f.Sync(); err != nil { «log.Print(err)» }`},
	{"closure", `go func() { a() }()`, `go func() { a(); «print(1)» }()`},
	{"label", `a()`, `again: «print(1)»; a()`},
	{"variable for the log", `a()`, `«start := time.Now()»; a(); «log.Print(time.Since(start))»`},
	{"variable with another use", `a()`, `x := b(); a(x); «log.Print(x)»`},
	{"lock for the log", `m.Lock(); a(); m.Unlock()`, `«m.Lock(); «print(x)»; m.Unlock()»; m.Lock(); a(); m.Unlock()`},
	{"lock as a fix", `x++`, `m.Lock(); «print(x)»; x++; m.Unlock()`},
	{"helper", `a()`, "a(); «s.show()» }\nfunc (s S) show() { s.Lock(); defer s.Unlock(); «print(s.x)»"},
	{"new function that does more", `a()`, "a(); reset() }\nfunc reset() { x = 0; «print(x)»"},
	{"formatting", `log.Print(a+b, c)`, "// why\nlog.Print(\na + b, /* sum */\nc,\n)"},
	{"edited arguments", `log.Print("a", x)`, `«log.Print("b")»; log.Print("a", x, y)`},
	{"equal statement", `a(); print(1); b()`, `«print(1)»; a(); print(1); b(); «print(1)»`},
	{"extracted function", `a(); print(1)`, "g() }\nfunc g() { a(); «print(2)»; print(1)"},
	{"extracted log", `a(); print(1)`, "a(); g() }\nfunc g() { print(1)"},
	{"renamed helper", "debug(1) }\nfunc debug(x int) { print(x)", "debugf(1) }\nfunc debugf(x int) { print(x)"},
	{"flag", `const on = false; if on { print(1) }; print(2)`, `const on = true; «if on { print(1) }»; print(2)`},
	{"negated flag", `var on = false; if !on { return }; print(1)`, `var on = true; if !on { return }; «print(1)»`},
}

func TestOnlyNewLogStatementsAreHushed(t *testing.T) {
	for _, tt := range edits {
		t.Run(tt.name, func(t *testing.T) {
			got := marked(program(tt.earlier), program(unmark.Replace(tt.now)))
			if want := program(tt.now)["p/a.go"]; got != want {
				t.Errorf("got\n%s\nwant\n%s", got, want)
			}
		})
	}
}

func TestInsertedLogCallsAreFound(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var earlier, now []string
		for _, call := range rapid.Permutation(logCalls).Draw(t, "calls") {
			if rapid.Bool().Draw(t, "is old") {
				earlier = append(earlier, call)
				now = append(now, call)
			} else {
				now = append(now, "«"+call+"»")
			}
		}

		body := strings.Join(now, "\n")
		got := marked(program(strings.Join(earlier, "\n")), program(unmark.Replace(body)))
		if want := program(body)["p/a.go"]; got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	})
}

func TestFunctionsMayMoveBetweenFiles(t *testing.T) {
	earlier := Files{"p/a.go": "package p\nfunc f() { print(1) }", "q/c.go": "package q\nfunc f() {}"}
	now := Files{"p/b.go": "package p\nfunc f() { print(1)\nprint(2) }", "q/c.go": "package q\nfunc f() { print(1) }"}
	if got, want := Find(earlier, now).Places(), []string{"b.go:3", "c.go:2"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMovedLinesLeadToTheEarlierNumbers(t *testing.T) {
	got := MovedLines(Files{"p/a.go": "a\nb\nc\nd"}, Files{"p/a.go": "a\nx\ny\n\tb\nd"})
	if want := "p:a.go:4:-2,p:a.go:5:-1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzRewrittenFilesKeepTheirLines(f *testing.F) {
	for _, e := range edits {
		f.Add(e.earlier, unmark.Replace(e.now))
	}
	f.Fuzz(func(t *testing.T, earlier, now string) {
		s := Find(program(earlier), program(now))
		for _, files := range []Files{s.Hushed(), s.Skipped()} {
			for name, text := range files {
				_, err := parser.ParseFile(token.NewFileSet(), name, text, 0)
				if err != nil || strings.Count(text, "\n") != strings.Count(program(now)[name], "\n") {
					t.Errorf("the file has other lines, or the error %v:\n%s", err, text)
				}
			}
		}
	})
}
