package drive

import (
	"cmp"
	"encoding/json"
	"errors"
	"hash/crc32"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/plans/usual"
	"schism/scenarios/tool/wholefile"
)

// This file records which cases in a folder of artifacts stand for the findings of ci. The folder also has further runs
// of each finding, and perhaps the user's own files.

// reportedDir is the folder of the records, within that of the artifacts. Each record is a file of its own, since
// several shards may write there at once.
const reportedDir = ".reported"

// reported is the record of a finding. It is stored as JSON, so its fields keep their names.
type reported struct {
	Scenario string
	Shard    harness.Shard
	Kind     result.Kind
	Shrunk   *result.Shrunk
	// Assumes holds the faults that the test did not claim when the failure was found.
	Assumes nemesis.Takes
	// IsGone is set if the last conclusion was that the failure is gone, known or excluded.
	IsGone bool
	// WasFixed is set once the failure was gone, and until it is seen again.
	WasFixed bool `json:",omitempty"`
	// Tests holds the [testFolder] name of each test that has found the failure. Two tests share a file only if their
	// cases are equal. It is nil if that is not known, as in the records of older releases.
	Tests []string `json:",omitempty"`
	// Checksum is that of the case as it was saved, or 0. It identifies the file after the user has renamed it.
	Checksum uint32 `json:",omitempty"`
	// DrawnIn is set if the failure was met in the runs of another case, and so is no run that the test has drawn. It
	// is the name of the file that has the drawn run.
	DrawnIn string `json:",omitempty"`
	offers

	// file is the case, with slashes.
	file string
	// isOpen is set if this hunt has seen the failure again.
	isOpen bool
}

func (r *reported) path() string {
	return filepath.Join(path.Dir(r.file), reportedDir, path.Base(r.file)+".json")
}

// read reads the stored record of r.file.
func (r *reported) read() error {
	data, err := os.ReadFile(r.path())
	if err != nil {
		return err
	}
	return r.parse(data)
}

// parse reads a stored record. It rejects an impossible shard, since no call would conclude on such a record.
func (r *reported) parse(data []byte) error {
	if err := json.Unmarshal(data, r); err != nil {
		return err
	}
	_, err := harness.ParseShard(r.Shard.String())
	return err
}

// isOf reports whether a shard concludes on r. With any number of shards, exactly one does.
func (r *reported) isOf(shard harness.Shard) bool {
	if r.Shard.Of == shard.Of {
		return r.Shard == shard
	}
	return shard.Has(int(crc32.ChecksumIEEE([]byte(path.Base(r.file))) >> 1))
}

// looksLike reports whether r and f would be one finding.
func (r *reported) looksLike(f *result.Failure) bool {
	recorded := result.Failure{Status: result.Failed, Kind: r.Kind, HasSeed: true}
	recorded.Shrunk = r.Shrunk
	return result.AreOneFinding(&recorded, f)
}

// forget removes the record, unless another test has found the failure too. It leaves the case.
func (d *driver) forget(r *reported) {
	if r.Tests = d.test.others(r); len(r.Tests) > 0 {
		d.store(r)
		return
	}
	_ = os.Remove(r.path()) // a record that stays only costs another replay
}

// checksumOf returns the checksum of a file, or 0 if it cannot be read.
func checksumOf(file string) uint32 {
	data, _ := casefiles.Read(file)
	return crc32.ChecksumIEEE(data)
}

// readRecords returns the records of the cases in the folder of artifacts, and names those that it cannot read.
func (d *driver) readRecords() (all []*reported) {
	files, _ := casefiles.List(d.Triage.Dir) // without the folder, nothing was reported
	var unrecorded []string
	for _, file := range files {
		r := &reported{file: filepath.ToSlash(file)}
		switch err := r.read(); {
		case err == nil:
			all = append(all, r)
		case errors.Is(err, fs.ErrNotExist):
			unrecorded = append(unrecorded, r.file)
		default:
			d.account(r, corpus.Unusable, "unreadable: its record "+r.path()+": "+err.Error(), nil)
		}
	}

	moved := d.followRenamed(slices.Clone(unrecorded))
	reason := "with no record in " + reportedDir + "; to check all, run " + d.Replay(d.Triage.Dir)
	for _, file := range unrecorded {
		c, err := d.table.ReadCase(file)
		isSaved := err == nil && corpus.HasCopy(d.Earlier.Corpus, c, d.table)
		switch {
		case isSaved || slices.ContainsFunc(moved, func(r *reported) bool { return r.file == file }):
		case err == nil && triage.IsDraft(file) && corpus.ExpectsViolation(c): // its call was killed before the record
			all = append(all, &reported{Scenario: c.Scenario.Name, Shard: harness.Shard{Index: 1, Of: 1},
				Kind: result.Kind{ID: c.Expect}, Assumes: harness.AssumptionsOf(c.Scenario), file: file})
		default:
			d.unchecked = append(d.unchecked, reason)
		}
	}
	return append(all, moved...)
}

// followRenamed moves each record whose case is missing to the file that now has that case, if there is one among the
// given files. It returns the moved records.
func (d *driver) followRenamed(files []string) (moved []*reported) {
	records, _ := os.ReadDir(filepath.Join(d.Triage.Dir, reportedDir))
	for _, record := range records {
		r := &reported{file: path.Join(filepath.ToSlash(d.Triage.Dir), strings.TrimSuffix(record.Name(), ".json"))}
		if _, err := os.Stat(r.file); err == nil || r.read() != nil || r.Checksum == 0 {
			continue
		}
		at := slices.IndexFunc(files, func(file string) bool { return checksumOf(file) == r.Checksum })
		if at < 0 {
			continue
		}

		former := r.path()
		r.file = files[at]
		files = slices.Delete(files, at, at+1)
		_ = os.Rename(former, r.path()) // otherwise the next call follows the case again
		moved = append(moved, r)
	}
	return moved
}

// store writes a record. An error does not change the verdict.
func (d *driver) store(r *reported) {
	data, _ := json.Marshal(r) // texts and integers always have an encoding
	err := os.MkdirAll(filepath.Dir(r.path()), 0o777)
	if err == nil {
		err = wholefile.Replace(r.path(), data)
	}
	if err != nil {
		d.Result.Remarks = append(d.Result.Remarks, "the next call may not check "+r.file+": "+err.Error())
	}
}

// record stores and returns the record of a failure. It returns nil if the failure has no case, or if an earlier
// failure that is still open stands for it. Otherwise each call would add a record for the same bug.
//
// source is the earlier failure in whose runs f was met, or nil.
func (d *driver) record(scenario string, f *result.Failure, source *reported) *reported {
	standsFor := func(r *reported) bool { return r.isOpen && (r.file == f.Case || r.looksLike(f)) }
	s, err := d.table.Find(scenario)
	if !d.Earlier.Records || err != nil || f.Case == "" || slices.ContainsFunc(d.earlier, standsFor) {
		return nil
	}

	r := &reported{Scenario: scenario, Shard: d.Shard, Kind: f.Kind, Shrunk: f.Shrunk,
		Assumes:  harness.AssumptionsOf(s),
		Checksum: checksumOf(f.Case), file: f.Case, isOpen: true}
	if source != nil {
		r.DrawnIn = cmp.Or(source.DrawnIn, path.Base(source.file))
		r.offers = source.offers
	} else if c, err := d.table.ReadCase(f.Case); err == nil && !usual.IsBuiltIn(s) {
		r.offers = offersOf(s, originalOf(c))
	}
	if d.test.name != "" {
		r.Tests = []string{d.test.name}
		if before := (&reported{file: f.Case}); before.read() == nil && before.Checksum == r.Checksum {
			r.Tests = append(d.test.others(before), d.test.name)
		}
	}
	d.store(r)
	return r
}

// recordAtOnce records a failure together with its case, since the process may be ended before the findings are known.
func (d *driver) recordAtOnce(l result.Located) {
	if l.Check.File != "" {
		return
	}
	if r := d.record(l.Check.Scenario, l.Failure, nil); r != nil {
		d.provisional[r.file] = r
	}
}

// forgetProvisional forgets the record that [driver.recordAtOnce] has made for a file, if there is one.
func (d *driver) forgetProvisional(file string) {
	if r := d.provisional[file]; r != nil {
		delete(d.provisional, file)
		d.forget(r)
	}
}

// recordFindings records the findings of the new seeds. The corpus itself brings up its regressions again.
func (d *driver) recordFindings() {
	if !d.Earlier.Records {
		return
	}
	findings, _ := d.Result.Findings()
	for _, f := range findings {
		if f.Check.File == "" && f.Status == result.Failed {
			if d.record(f.Check.Scenario, f.Failure, nil) != nil {
				delete(d.provisional, f.Case)
			}
		}
	}

	// The other cases have better examples now. Their records go last, so that a finding has one at every moment.
	for _, file := range slices.Sorted(maps.Keys(d.provisional)) {
		d.forgetProvisional(file)
	}
}

// OpenRecords returns the findings in a folder of artifacts that no call of ci has found gone, known or excluded.
func OpenRecords(dir string) (open []result.Record) {
	files, _ := casefiles.List(dir) // without the folder, nothing was reported
	for _, file := range files {
		r := &reported{file: filepath.ToSlash(file)}
		if r.read() == nil && !r.IsGone {
			open = append(open, result.Record{File: r.file, Scenario: r.Scenario, ID: r.Kind.ID})
		}
	}
	return open
}
