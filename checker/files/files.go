// Package files judges history files, as the command schism check does:
//
//	result, err := files.Judge(os.DirFS("store"), "latest", files.Options{Model: "cas-register"})
//
// It reads the formats of package record, Jepsen's store folders and the reports of etcd's robustness tests. [Models]
// lists the models with their levels. A result names the fields that were guessed. A file that remains ambiguous is an
// error, and a history that has tested nothing has the verdict unknown: no operation succeeded, or only writes did, or
// no two operations are ordered.
package files

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"

	"schism/checker"
	"schism/checker/model"
	"schism/checker/record"
)

// DefaultSteps is the default bound of a search. It is higher than that of a run, because files from other tools seldom
// have unique values, and are judged once.
const DefaultSteps = 5 * int(checker.DefaultBudget)

// Options configures [Judge]. Errors name the first five fields by the flags of the command: --model, --level, --init,
// --steps and --fields.
type Options struct {
	// Model is the name of one of the [Models]. It may be "" for a history that schism wrote: its first line names the
	// model and the level of a built-in workload, or else the first model that has all its operations applies.
	Model string
	// Level is one of the levels of the model; "" is the first.
	Level string
	// Initial is the state before the first operation, such as "0" or "a=10 b=20"; "" is the empty state.
	Initial string
	// Steps bounds each search; 0 is DefaultSteps.
	// A bound on steps, unlike one on time, gives the same verdict on every computer.
	Steps int
	// Fields maps the fields of the file, as [record.ParseFields] reads it, such as "key=path,output=reply.data".
	Fields string
	// Picture keeps the data that [WriteHTML] needs.
	Picture bool
	// Stop, if not nil, is called very often. Once it returns an error, the work ends soon, and an undecided history
	// has the verdict unknown with that error as its reason. The searches of raft/kv and zab/zk are bounded by Steps
	// only.
	Stop func() error
	// Progress, if not nil, is called from time to time with a phase of the work and a count, such as "reading", 12 and
	// "megabyte".
	Progress func(phase string, count int, unit string)
}

// Judge judges the history in a file, in the folder of a Jepsen run, or in a report of etcd's robustness tests.
//
// In the folder of a Jepsen run, Judge reads history.edn, or else history.json, history.txt or jepsen.log.
//
// Judge replays a report of etcd revision by revision, and uses the reads and watch events to work out which timed-out
// writes took effect. It also checks compactions and reads of past revisions. It counts the lines of the report as if
// its files were joined into one, in the order of their names.
func Judge(fsys fs.FS, name string, o Options) (*Result, error) {
	names, err := historyFiles(fsys, name)
	if err != nil {
		return nil, err
	}
	var parts []io.Reader
	for _, name := range names {
		file, err := fsys.Open(name)
		if err != nil {
			return nil, err
		}
		defer file.Close()
		parts = append(parts, file)
	}
	j := &job{Options: o, name: name, source: name}
	if names[0] != name {
		j.fsys = fsys
	}
	if len(names) == 1 {
		j.source = names[0]
		return j.run(parts[0]) // unlike a MultiReader, a file can seek
	}
	return j.run(io.MultiReader(parts...))
}

// JudgeReader judges the history in r. The result and errors call it name.
func JudgeReader(r io.Reader, name string, o Options) (*Result, error) {
	return (&job{Options: o, name: name, source: name}).run(r)
}

// storeFiles lists the files of a Jepsen run that hold its history, the most complete one first.
var storeFiles = []string{"history.edn", "history.edn.gz", "history.json", "history.txt", "jepsen.log"}

// historyFiles returns the files that hold the history with a name.
func historyFiles(fsys fs.FS, name string) ([]string, error) {
	if info, err := fs.Stat(fsys, name); err != nil || !info.IsDir() {
		return []string{name}, nil
	}
	if names := clientFiles(fsys, name, "operations.json"); names != nil {
		return names, nil
	}
	for _, base := range storeFiles {
		if _, err := fs.Stat(fsys, path.Join(name, base)); !errors.Is(err, fs.ErrNotExist) {
			return []string{path.Join(name, base)}, nil
		}
	}
	return nil,
		fmt.Errorf("%s: want a file, or a directory with client-*/operations.json, history.edn, history.txt or "+
			"jepsen.log", name)
}

// job is the judgement of one history.
type job struct {
	Options
	// fsys is nil unless the history is a directory. name is the name of the history, and source that of its file.
	fsys         fs.FS
	name, source string
	// fields is Options.Fields, parsed.
	fields record.Fields
	// details holds the details of the operations in the file.
	details model.Details
	// cause is the first error of Stop, and polls counts the calls of step.
	cause error
	polls int
}

// run judges the history in r.
func (j *job) run(r io.Reader) (*Result, error) {
	j.Steps = cmp.Or(j.Steps, DefaultSteps)
	f, err := j.judge(&fileText{file: &meteredReader{from: r, job: j}})
	switch {
	case err != nil && j.cause == nil:
		return nil, err
	case err != nil:
		f = j.newResult()
		f.setVerdict(checker.Unknown, fmt.Sprintf("stopped while reading: %v", j.cause))
	case f.is(checker.Unknown) && j.cause != nil:
		f.Reason = fmt.Sprintf("stopped: %v", j.cause)
	case f.Operations == 0 && !f.is(checker.Invalid):
		f.setVerdict(checker.Unknown, "the file has no operations")
	case f.Counts.OK == 0 && !f.is(checker.Invalid):
		f.setVerdict(checker.Unknown, "no operation succeeded, so nothing was tested")
	}
	return f, nil
}

// judge chooses the model, and applies it to the history in r.
func (j *job) judge(r io.Reader) (f *Result, err error) {
	if j.Model == "" {
		if r, err = j.detectModel(r); err != nil {
			return nil, err
		}
	}
	if err := j.Check(); err != nil {
		return nil, err
	}
	j.fields, _ = record.ParseFields(j.Fields) // Check has accepted it
	return find(j.Model).judge(j, r)
}

// stopped reports whether the work must end.
func (j *job) stopped() bool {
	if j.cause == nil && j.Stop != nil {
		j.cause = j.Stop()
	}
	return j.cause != nil
}

// step is stopped for one step of a search.
func (j *job) step() bool {
	j.polls++
	if j.polls%10_000 == 0 {
		j.progress("searching", j.polls, "step")
	}
	return j.stopped()
}

// progress calls Progress, if it is set.
func (j *job) progress(phase string, count int, unit string) {
	if j.Progress != nil {
		j.Progress(phase, count, unit)
	}
}

// meteredReader reports the progress of reading, and fails when its job must end.
type meteredReader struct {
	from io.Reader
	job  *job
	read int
}

// Read implements io.Reader.
func (r *meteredReader) Read(p []byte) (int, error) {
	if r.job.stopped() {
		return 0, r.job.cause
	}
	n, err := r.from.Read(p)
	r.read += n
	r.job.progress("reading", r.read/1_000_000, "megabyte")
	return n, err
}

// Seek implements io.Seeker, so that package record can read a file again without keeping a copy.
func (r *meteredReader) Seek(offset int64, whence int) (int64, error) {
	seeker, ok := r.from.(io.Seeker)
	if !ok {
		return 0, errors.ErrUnsupported
	}
	at, err := seeker.Seek(offset, whence)
	if err == nil {
		r.read = int(at)
	}
	return at, err
}

// atLine returns the error of a file, which may begin with the number of a line.
func atLine(file string, err error) error {
	if text := err.Error(); text != "" && text[0] >= '0' && text[0] <= '9' {
		return fmt.Errorf("%s:%w", file, err)
	}
	return fmt.Errorf("%s: %w", file, err)
}
