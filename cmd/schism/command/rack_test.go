//go:build linux && expensive

package command

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// rackCrashes selects runs in which the server of testdata/edits/rack recovers from its journal.
const rackCrashes = " rack/calm --faults '3s crash n1; 3100ms restart n1'"

func TestOnlyPrivateFilesHaveTheConfiguration(t *testing.T) {
	s := newEditedServer(t, "rack")
	t.Setenv("MODE", "empties")
	const hunt = "installed hunt" + rackCrashes + " --workers 1"
	s.expect("mkdir all && "+hunt+" --artifacts a > all/hunt.txt 2>&1", 1)
	s.expect(hunt+" --seeds 1-2 --shard 1/2 --json > all/shard.json", 1)
	s.expect("installed ci rack/crash-storm --seeds-per-scenario 2 --workers 1 --shrink-time 1s --artifacts all/ci "+
		"--commit 0123456789abcdef --junit all/junit.xml --summary all/summary.md > all/ci.txt 2>&1", 1)
	s.expect("cp -r a all/hunt && ls all/hunt/*.html all/hunt/*.logs/n1.log all/ci/*.html all/ci/*.logs/n1.log", 0)

	// The arguments are meant to be in a case, so they show that the search works.
	if got := filesWith(t, filepath.Join(s.dir, "all"), "secret-argument"); len(got) == 0 {
		t.Error("no artifact has the arguments")
	}
	for _, secret := range []string{"secret-variable", "secret-file"} {
		if got := filesWith(t, filepath.Join(s.dir, "all"), secret); len(got) > 0 {
			t.Errorf("%s is in %q", secret, got)
		}
	}

	first := printedLine(t, s.expect("installed replay a/*.txtar", 1), "logs")
	again := printedLine(t, s.expect("installed replay a/*.txtar", 1), "logs")
	if first != again || !strings.HasPrefix(first, os.TempDir()+"/schism-private/") {
		t.Errorf("equal replays have their logs in %s and %s", first, again)
	}
	s.expect("grep -aho 'secret-[avf]' "+shellWord(first)+"/*.steps | sort -u", 0, `\Asecret-a\nsecret-f\nsecret-v\n\z`)
}

// encodedPart matches a text in base64 or in hexadecimal, whose digits are among those of base64.
var encodedPart = regexp.MustCompile(`[A-Za-z0-9+/]{12,}`)

// filesWith returns the files below dir that contain a text, also in base64, in hexadecimal, or compressed by gzip.
func filesWith(t *testing.T, dir, text string) (files []string) {
	err := filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		data, err := os.ReadFile(file)
		if containsEncoded(data, text) {
			files = append(files, file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// containsEncoded reports whether data contains a text, after any number of decodings.
func containsEncoded(data []byte, text string) bool {
	if bytes.Contains(data, []byte(text)) || bytes.Contains(data, hex.AppendEncode(nil, []byte(text))) {
		return true
	}
	if z, err := gzip.NewReader(bytes.NewReader(data)); err == nil {
		plain, _ := io.ReadAll(z) // the readable part counts
		return containsEncoded(plain, text)
	}

	for _, part := range encodedPart.FindAll(data, -1) {
		for skipped := range 4 { // letters may precede the encoded text
			plain, _ := base64.RawStdEncoding.AppendDecode(nil, part[skipped:])
			if containsEncoded(plain, text) {
				return true
			}
		}
	}
	return false
}

func TestSearchForSecretsDecodes(t *testing.T) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	io.WriteString(z, strings.Repeat("a secret-file ", 20))
	z.Close()
	for _, data := range []string{
		hex.EncodeToString([]byte("a secret-file")),
		"x" + base64.StdEncoding.EncodeToString([]byte("a secret-file")),
		`"` + base64.StdEncoding.EncodeToString(packed.Bytes()) + `"`,
	} {
		if !containsEncoded([]byte(data), "secret-file") || containsEncoded([]byte(data), "secret-variable") {
			t.Errorf("the search is wrong about %s", data)
		}
	}
}

func TestTimeoutEndsTheTrialOfABusyServer(t *testing.T) {
	s := newEditedServer(t, "rack")
	s.expect("installed list .", 0)
	out, code := outlast(t, s.dir, "MODE=polls installed ci . --time 1h --workers 1", "the whole call took")
	if code != int(exitUnknown) || !strings.Contains(out, "stopped by --timeout") {
		t.Errorf("got the exit code %d, want no verdict:\n%s", code, out)
	}
}

func TestWriteThroughALoggerCanBeAFix(t *testing.T) {
	s := newEditedServer(t, "rack")
	const fix = "journal.Println(key, documents[key])"
	s.edit(sourceEdit{fix, ""})
	s.expect("installed hunt"+rackCrashes+" --workers 1 --artifacts a", 1)

	s.edit(sourceEdit{fix, `journal.Println("debugging")`})
	s.expect("installed replay a/*.txtar", 1, "new log: debugging", "still fails: linearizability, exactly as saved")
	s.edit()
	s.expect("installed replay a/*.txtar", 4, "no longer fails")
}
