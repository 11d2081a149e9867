package files

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"schism/checker"
	"schism/checker/internal/etcdreport"
	"schism/checker/internal/watches"
	"schism/checker/model"
	"schism/checker/record"
	"schism/sim"
	"schism/sim/printable"
)

// judgeEtcd judges a report of etcd's robustness tests with its watches.
func judgeEtcd(j *job, h *record.History) (d decision, err error) {
	all, err := j.readWatches()
	if err != nil {
		return d, err
	}
	streams := watches.Judge(h.Ops, all)
	if streams.Verdict == checker.Invalid {
		return decision{Report: streams, by: watches.Check}, nil
	}
	if o := j.searchOptions(h); etcdreport.Replayable(h.Ops) {
		d = decision{Report: etcdreport.Judge(h.Ops, all, o), by: "revisions"}
		switch {
		case d.Verdict == checker.Unknown:
			d.Reason = fmt.Sprintf("no answer within %s; raise --steps, or add a watch on all keys, which shows the "+
				"order of the writes that timed out", printable.Count(j.Steps, "step"))
		case d.Verdict == checker.Valid && all != nil:
			d.also = streams.Reason
		}
		// The replay sees only the times, and the clients may order more.
		isFinal := o.Ordering == checker.Linearizable && (d.Verdict != checker.Valid || h.Callers == nil)
		if isFinal || d.Verdict == checker.Valid && h.Sessions == nil {
			return d, nil
		}
	}
	if d, err = byModel(j, h); d.Verdict == checker.Valid && (all != nil || slices.ContainsFunc(h.Ops, readsThePast)) {
		d.Verdict = checker.Unknown
		d.Reason = "watches and reads of the past need a linearizable report with a revision in each reply"
		if h.Callers != nil && etcdreport.Replayable(h.Ops) {
			d.Reason = needsFinerClock
		}
	}
	return d, err
}

// readsThePast reports whether op is a successful read at a given revision.
func readsThePast(op sim.Op) bool {
	return op.Outcome == sim.OK && op.Input.(*model.Request).Etcd.Revision != 0
}

// clientFiles returns the file with a base name of each client in a report.
func clientFiles(fsys fs.FS, dir, base string) (names []string) {
	entries, _ := fs.ReadDir(fsys, dir) // a file has none
	for _, entry := range entries {
		name := path.Join(dir, entry.Name(), base)
		if !strings.HasPrefix(entry.Name(), "client-") || entry.Type().IsRegular() {
			continue
		}
		if _, err := fs.Stat(fsys, name); !errors.Is(err, fs.ErrNotExist) {
			names = append(names, name)
		}
	}
	return names
}

// readWatches reads the watches of all clients.
func (j *job) readWatches() (all []record.Watch, err error) {
	if j.fsys == nil {
		return nil, nil
	}
	for _, name := range clientFiles(j.fsys, j.name, "watch.json") {
		file, err := j.fsys.Open(name)
		if err != nil {
			return nil, err
		}
		watched, err := record.ReadWatches(&fileText{file: &meteredReader{from: file, job: j}})
		if file.Close(); err != nil {
			return nil, atLine(name, err)
		}
		for _, w := range watched {
			w.File = name
			all = append(all, w)
		}
	}
	return all, nil
}
