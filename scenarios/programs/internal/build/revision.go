package build

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"schism/scenarios/programs/internal/newlogs"
	"schism/scenarios/tool/cachedir"
	"schism/scenarios/tool/wholefile"
)

// revision holds the Go files of a binary that the user can edit: all outside the toolchain and the module cache. They
// are read for the build, since the user may edit them during a hunt.
type revision struct {
	files newlogs.Files
	// dirs maps the import paths of their packages to the folders.
	dirs map[string]string
	// hash and commits are computed at their first call, so a hunt that finds nothing does not pay for them.
	hash    func() string
	commits func() []string
}

// texts maps the path of each file that was read to its latest text. The binaries of a process share equal texts.
var texts sync.Map

func readShared(name string) string {
	content, _ := os.ReadFile(name) // the go command reports the error
	if known, ok := texts.Load(name); ok && known.(string) == string(content) {
		return known.(string)
	}

	text := string(content)
	texts.Store(name, text)
	return text
}

// plainPath returns "p" for the import path "p [p.test]".
func plainPath(importPath string) string {
	name, _, _ := strings.Cut(importPath, " ")
	return name
}

// folderName returns the name of the folder of p in [revision.files]. External tests belong to the tested package.
func (p *listed) folderName() string {
	if plainPath(p.ImportPath) == p.ForTest+"_test" {
		return p.ForTest
	}
	return plainPath(p.ImportPath)
}

func (t *toolchain) readRevision(packages []listed) *revision {
	r := newRevision(newlogs.Files{}, map[string]string{})
	for _, p := range packages {
		isDownloaded := t.GOMODCACHE != "" && strings.HasPrefix(p.Dir, t.GOMODCACHE+string(filepath.Separator))
		if p.Standard || isDownloaded {
			continue
		}
		for _, name := range p.GoFiles {
			if !filepath.IsAbs(name) { // the main package of a test is generated
				r.dirs[p.folderName()] = p.Dir
				r.files[p.folderName()+"/"+name] = readShared(filepath.Join(p.Dir, name))
			}
		}
	}
	return r
}

func newRevision(files newlogs.Files, dirs map[string]string) *revision {
	r := &revision{files: files, dirs: dirs}
	r.hash = sync.OnceValue(func() string { return hashFiles(r.files) })
	r.commits = sync.OnceValue(r.findCommits)
	return r
}

func hashFiles(files newlogs.Files) string {
	h := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintln(h, name, len(files[name]))
		_, _ = io.WriteString(h, files[name])
	}
	return cachedir.Hash(h.Sum(nil))
}

// RecordSource keeps a copy of the source of b in the cache, and returns one word that identifies it: a hash of the
// files, then the commit of each of their Git repositories, joined by plus signs.
func (b *Binary) RecordSource() string {
	b.keepSource()
	return strings.Join(append([]string{b.revision.hash()}, b.revision.commits()...), "+")
}

func (b *Binary) sourceEntry(sum string) string {
	return filepath.Join(filepath.Dir(b.File), cachedir.SourcePrefix+sum)
}

// keepSource ignores errors. Without the copy, a replay still has Git and the plain build.
func (b *Binary) keepSource() {
	files := b.revision.files
	entry := b.sourceEntry(b.revision.hash())
	if _, err := os.Stat(entry); err == nil || len(files) == 0 {
		cachedir.MarkUsed(entry)
		return
	}

	text, _ := json.Marshal(files)
	_ = wholefile.Replace(entry, text)
}

// keptSource returns the files with the given hash from the cache, or nil. It removes a damaged entry.
func (b *Binary) keptSource(sum string) newlogs.Files {
	entry := b.sourceEntry(sum)
	text, _ := os.ReadFile(entry)
	var files newlogs.Files
	if json.Unmarshal(text, &files) != nil || hashFiles(files) != sum {
		_ = os.Remove(entry)
		return nil
	}
	cachedir.MarkUsed(entry)
	return files
}

// identityForm matches a result of [Binary.RecordSource]. Its parts become a path and arguments of git, and may come
// from a case that someone else has written.
const identityForm = `^[0-9a-f]{12}(\+[0-9a-f]{40,64}){0,15}$`

// head is an identity that stands for the commits that are checked out.
const head = "000000000000"

// earlierSource returns the best guess at the files with an identity. That is the present source if it finds no other.
func (b *Binary) earlierSource(identity string) newlogs.Files {
	if !regexp.MustCompile(identityForm).MatchString(identity) {
		return b.revision.files
	}

	parts := strings.Split(identity, "+")
	if parts[0] == b.revision.hash() {
		b.keepSource() // the case may come from another computer, and the user is about to debug it
		return b.revision.files
	}
	if files := b.keptSource(parts[0]); files != nil {
		return files
	}
	return b.revision.committed(parts[1:])
}

// maxFailures bounds the lines of [Binary.failureList].
const maxFailures = 2000

// failureList returns the entry of the cache that lists the failed runs of the package of b, the latest first. Each
// line has the identity of a source, and the name of a run.
func (b *Binary) failureList() (entry string, lines []string) {
	entry = b.sourceEntry("failures-" + cachedir.Hash([]byte(b.Dir)))
	text, _ := os.ReadFile(entry)
	return entry, slices.Collect(strings.Lines(string(text)))
}

// RecordFailures notes in the cache that the named runs have failed with the source of b. It is for runs without a
// case, which would have the identity itself.
func (b *Binary) RecordFailures(runs []string) {
	if b.revision == nil || len(runs) == 0 {
		return
	}

	entry, lines := b.failureList()
	identity := b.RecordSource()
	for _, run := range runs {
		lines = slices.Insert(lines, 0, identity+" "+run+"\n")
	}
	_ = wholefile.Replace(entry, []byte(strings.Join(lines[:min(len(lines), maxFailures)], "")))
}

// SourceOfFailure returns the identity of the source with which a run has last failed, or else head.
func (b *Binary) SourceOfFailure(run string) string {
	_, lines := b.failureList()
	for _, line := range lines {
		if identity, rest, _ := strings.Cut(line, " "); rest == run+"\n" {
			return identity
		}
	}
	return head
}
