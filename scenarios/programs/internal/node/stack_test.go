package node

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
)

func at(function, place string) frame {
	file, number, _ := strings.Cut(place, ":")
	line, _ := strconv.Atoi(number)
	return frame{Function: function, File: file, Line: line}
}

func TestPlaceOfExitIsTheCallOfTheLogger(t *testing.T) {
	for _, tt := range []struct{ inner, culprit string }{
		{"os.Exit", "main.load"},
		{"os.Exit log.Fatal main.must", "main.load"},
		{"os.Exit a/logf.init.func1 a/logf.Logger.Fatal", "logf.init.func1"},
		{"os.Exit a/logger.write a/logger.atLevel a/logger.Panicf main.check", "logger.write"},
		{"os.Exit main.hook a/zap/zapcore.(*CheckedEntry).Write a/zap.(*SugaredLogger).Fatalw", "main.hook"},
		{"os.Exit main.hook a/zerolog.(*Event).msg a/zerolog.(*Event).Send", "main.hook"},
	} {
		var s stack
		for i, function := range strings.Fields(tt.inner) {
			s = append(s, at(function, fmt.Sprint("a/log.go:", i+1)))
		}
		s = append(s, at("main.load", "b/store.go:31"), at("sync.(*Once).Do", "sync/once.go:9"),
			at("main.main", "b/main.go:7"))
		if s.place() != "store.go:31" || s.culprit() != tt.culprit {
			t.Errorf("%s: the place is %s, and the ID has %s", tt.inner, s.place(), s.culprit())
		}
	}
}

func TestSourceTellsEqualLinesApart(t *testing.T) {
	lines := strings.Split(`func main() {
	if err := load(); err != nil {
		log.Fatal(err)
	}
	err  := save()
	if err != nil {
		log.Fatal(err)
	}
	err = serve()
	if err != nil {
		log.Fatal(err)
	}
	panic("the end")`, "\n")
	for place, want := range map[string]string{
		"m/main.go:3":  "if err := load(); err != nil { log.Fatal(err)",
		"m/main.go:7":  "err := save() if err != nil { log.Fatal(err)",
		"m/main.go:11": "err = serve() if err != nil { log.Fatal(err)",
		"m/main.go:13": `panic("the end")`,
		"m/main.go:14": "",
		"m/main.go:0":  "",
		"m/other.go:3": "",
		"":             "",
	} {
		got := stack{at("main.main", place)}.source(func(file string) []string {
			return map[string][]string{"m/main.go": lines}[file]
		})
		if got != want {
			t.Errorf("the source at %q is %q, want %q", place, got, want)
		}
	}
}
