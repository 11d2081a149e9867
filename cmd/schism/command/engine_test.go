package command

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"schism/scenarios/tool/cachedir"
	"schism/scenarios/tool/page"
	"schism/scenarios/tool/wholefile"
)

// TestEngineIsBuiltOnce: as long as its source stays the same, the engine comes from the cache folder of the user.
// Once a binary has used it, that binary needs neither Go nor the source.
func TestEngineIsBuiltOnce(t *testing.T) {
	if len(embeddedEngine()) > 0 {
		t.Skip("the engine is in this binary")
	}
	t.Setenv("SCHISM_CACHE", t.TempDir())
	source, err := findSource(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	kept := &builtEngine{Source: source.digest, Engine: page.Engine{Program: []byte("program")}}
	cache := engineCache(source.dir)
	if err := os.MkdirAll(filepath.Dir(cache), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := wholefile.Replace(cache, encodeEngine(kept)); err != nil {
		t.Fatal(err)
	}
	if lastEngine() != nil {
		t.Error("the engine of another binary is used without its source")
	}
	for _, path := range []string{os.Getenv("PATH"), t.TempDir()} {
		t.Setenv("PATH", path)
		var stderr bytes.Buffer
		e, err := schism.engines(t.Context(), &stderr, "", reportEngine)
		if err != nil || string(e.Engine.Program) != "program" || stderr.Len() > 0 {
			t.Errorf("PATH=%s: got %v, %v and on stderr %q", path, e, err, &stderr)
		}
	}

	if _, err := schism.engines(t.Context(), os.Stderr, "", lessonEngine); !errors.Is(err, errNoEngine) {
		t.Errorf("the lesson's engine was never built, but the error is %v", err)
	}

	t.Chdir(t.TempDir())
	var named firstPage
	code := schism.execute(t.Context(), []string{"show", "raft/kv/calm"}, &named, os.Stderr)
	files, _ := filepath.Glob("*")
	final, _ := os.ReadFile(named.name)
	if code != 0 || len(files) != 1 || named.size == 0 || named.size >= len(final) {
		t.Errorf("show: exit code %d and the files %q; the page had %d bytes when it was named, and has %d", code,
			files, named.size, len(final))
	}
}

// The engines are decades old, but only their number removes one.
func TestNewEngineDisplacesTheOldest(t *testing.T) {
	const most = 8
	t.Setenv("SCHISM_CACHE", t.TempDir())
	for i := range int64(most + 1) {
		file := engineCache(fmt.Sprint(i))
		new(builtEngine).keep(file)
		if err := os.Chtimes(file, time.Time{}, time.Unix(1e9+i, 0)); err != nil {
			t.Fatal(err)
		}
	}

	dir, err := cachedir.Path(cachedir.Engines)
	if left, _ := os.ReadDir(dir); err != nil || len(left) != most || exists(engineCache("0")) {
		t.Errorf("the cache has %v, and the error is %v", left, err)
	}
}

// firstPage is a standard output that reads a file as soon as its name is printed.
type firstPage struct {
	name string
	size int
}

func (p *firstPage) Write(line []byte) (int, error) {
	p.name = string(bytes.TrimSpace(line))
	data, err := os.ReadFile(p.name)
	p.size = len(data)
	return len(line), err
}

// TestPageWithoutGo: if a binary has no page and cannot build one, its error explains on one line how to get one.
func TestPageWithoutGo(t *testing.T) {
	if len(embeddedEngine()) > 0 {
		t.Skip("the engine is in this binary")
	}
	t.Setenv("PATH", t.TempDir())
	var stdout, stderr bytes.Buffer
	code := schism.run([]string{"page"}, &stdout, &stderr)
	if want := "schism: " + errNoEngine.Error() + "\n"; code != int(exitUsage) || stderr.String() != want {
		t.Errorf("exit code %d and on stderr %q, want %q", code, &stderr, want)
	}
}
