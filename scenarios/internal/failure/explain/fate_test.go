package explain

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"schism/scenarios/internal/observe/copies"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// fakeDisk holds files by their names and inodes.
type fakeDisk struct {
	names map[string]int64
	data  map[int64]string
}

func (d fakeDisk) apply(c programio.FileChange) {
	switch old := d.data[c.Inode] + strings.Repeat(" ", int(c.Offset)+len(c.Data)); {
	case c.Op == programio.Create:
		d.names[c.Name] = c.Inode
	case c.Op == programio.Remove:
		delete(d.names, c.Name)
	case c.Op == programio.Rename:
		for _, name := range slices.Sorted(maps.Keys(d.names)) {
			if name == c.Name || strings.HasPrefix(name, c.Name+"/") {
				d.names[c.To+name[len(c.Name):]] = d.names[name]
				delete(d.names, name)
			}
		}
	case c.Resizes:
		d.data[c.Inode] = old[:c.Offset]
	case c.Op == programio.Write:
		end := int(c.Offset) + len(c.Data)
		d.data[c.Inode] = old[:c.Offset] + string(c.Data) + old[end:max(end, len(d.data[c.Inode]))]
	}
}

// files returns the files in pages of two bytes, so that each value spans two pages.
func (d fakeDisk) files() (files []programio.FileChange) {
	for _, name := range slices.Sorted(maps.Keys(d.names)) {
		inode := d.names[name]
		files = append(files, programio.FileChange{Op: programio.Create, Name: name, Inode: inode})
		for i, page := range slices.Collect(slices.Chunk([]byte(d.data[inode]), 2)) {
			write := programio.FileChange{Op: programio.Write, Inode: inode, Offset: int64(2 * i), Data: page}
			files = append(files, write)
		}
	}
	return files
}

// diskStory returns the trace of a program with one operation in each step: "write FILE DATA [OFFSET]", "sync FILE",
// "truncate FILE SIZE", "remove FILE", "rename FILE TO", "read FILE" or "start". A power failure before the next start
// undoes those that begin with "!".
func diskStory(operations string) script {
	s := newScript()
	s.programs.dirty, s.programs.written = map[sim.NodeID][]*fileWrite{}, map[string]bool{}
	cache := fakeDisk{map[string]int64{}, map[int64]string{}}
	durable := fakeDisk{map[string]int64{}, map[int64]string{}}
	var undone []programio.Loss
	for i, text := range strings.Split(operations, "; ") {
		text, isUndone := strings.CutPrefix(text, "!")
		args := append(strings.Fields(text), "", "", "")
		e := s.Happening(s.step(i+1, 1, event{Event: &fact{Kind: sim.Timeout}}).head)
		c := programio.FileChange{Op: programio.Write, Name: args[1], Inode: cache.names[args[1]]}
		do := func(c programio.FileChange, isUndone bool) {
			s.change(e, e.program, fileOp{FileChange: c})
			cache.apply(c)
			if isUndone {
				undone = append(undone, programio.Loss{Effect: "undid " + text, Changes: []programio.FileChange{c}})
			} else {
				durable.apply(c)
			}
		}

		switch args[0] {
		case "start":
			e.Kind = sim.Start
			s.recordCondition(e, programio.Condition{HasStarted: true, Undone: undone, Files: durable.files()})
			cache, undone = fakeDisk{maps.Clone(durable.names), maps.Clone(durable.data)}, nil
			continue
		case "read":
			c.Op = programio.Read
			s.recordCondition(e, programio.Condition{Reads: []programio.FileChange{c}})
			continue
		case "sync":
			s.programs.syncs = map[sim.NodeID][]pendingSync{e.Node: {{e.Seq, c.Inode, len(s.accesses)}}}
			s.programs.endSync(e)
			continue
		case "write":
			if c.Inode == 0 {
				c.Inode = int64(e.Seq)
				do(programio.FileChange{Op: programio.Create, Name: c.Name, Inode: c.Inode}, false)
			}
			c.Data, c.Offset = []byte(args[2]), int64(len(cache.data[c.Inode]))
			if args[3] != "" {
				c.Offset, _ = strconv.ParseInt(args[3], 10, 64)
			}
		case "truncate":
			c.Resizes = true
			c.Offset, _ = strconv.ParseInt(args[2], 10, 64)
		case "remove":
			c.Op = programio.Remove
		case "rename":
			c.Op, c.To = programio.Rename, args[2]
		}
		do(c, isUndone)
	}
	return s
}

func TestTheStepAfterWhichNoFileHoldsAValueIsNamed(t *testing.T) {
	const lost = `it has lost its copy of "1.1"`
	const loses = ` loses its copy of "1.1", and no other is seen`
	for _, tt := range []struct{ name, operations, want string }{
		{"the only write", "!write log 1.1; start", lost},
		{"both writes", "!write log put:1.1; !write state x=1.1; start", lost},
		{"a synced log", "write log put:1.1; sync log; !write state x=1.1; start", ""},
		{"a synced log after the state", "!write state x=1.1; write log put:1.1; sync log; start", ""},
		{"a synced log with the same bytes", "!write state 1.1; write log 1.1; sync log; start", ""},
		{"a log that survives by luck", "write log 1.1; !write state 1.1; start", ""},
		{"a disk that lies", "!write log 1.1; sync log; start", lost},
		{"a log that was removed", "write log put:1.1; sync log; !write state x=1.1; remove log; start", lost},
		{"a removal that is undone", "write log put:1.1; sync log; !write state x=1.1; !remove log; start", ""},
		{"a file that is written anew", "write f 1.1; sync f; truncate f 0; !write f 1.1,y; start", lost},
		{"a truncation that is undone", "write f 1.1; sync f; !truncate f 0; !write f 1.1,y; start", ""},
		{"a rename that is undone", "write new 1.1; sync new; !rename new f; start",
			`"1.1" is left only in new`},
		{"a draft that is read", "write new 1.1; sync new; !rename new f; start; read new", ""},
		{"an earlier copy", "write a 1.1; sync a; rename a f; write b 1.1,y; sync b; !rename b f; start", ""},
		{"a replacement without its data", "write a 1.1; sync a; rename a f; !write b 1.1,y; rename b f; start", lost},
		{"a truncation", "write db x=1.1,y; truncate db 4", "the resizing of db to 4 bytes" + loses},
		{"a truncation behind the value", "write db x=1.1,y; truncate db 5", ""},
		{"a truncation of another file", "write db x=1.1; write log y; truncate log 0", ""},
		{"a removal", "write db x=1.1; remove db", "the removal of db" + loses},
		{"a removal before the write", "write db y; remove db; write db 1.1", ""},
		{"a second write", "write db 1.1; truncate db 0; write db 1.1", ""},
		{"an overwrite", "write db x=1.1,y; write db 2 4", "the write to db" + loses},
		{"an overwrite next to the value", "write db x=1.1,y; write db z= 0; write db ;z 5", ""},
		{"the same bytes in two writes", "write db x=1.1,y; write db x=1 0; write db .1,z 3", ""},
		{"other bytes in two writes", "write db x=1.1,y; write db x=1 0; write db .2,z 3", "the write to db" + loses},
		{"a rename over it", "write db 1.1; write new y; rename new db", "the rename of new to db" + loses},
		{"a renamed directory", "write a/db 1.1; rename a b; remove b/db", "the removal of b/db" + loses},
		{"a torn record", "write log hea; start; write log :1.1; sync log; start",
			`n1 crashes before this write to log is synced, and later writes "1.1" behind it`},
		{"a torn record that is cut off", "write log hea; start; truncate log 0; write log :1.1; sync log; start", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := diskStory(tt.operations)
			q, v := s.inquire("linearizability"), valueOf("1.1")
			got := ""
			if e := (&trail{inquiry: q}).showFate(q.fatesOf(v, q.violation.Seq)[0], v); e != nil {
				got = strings.Join(slices.Concat(e.finally, e.remarks), "; ")
			}
			if got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
			isUndone := tt.want == lost || strings.Contains(tt.want, "left only")
			if losers, keepers := q.fateOf(v); (losers != nil) != isUndone || (keepers != nil) == isUndone {
				t.Errorf("the headline has the losers %v and the keepers %v", losers, keepers)
			}
		})
	}
}

func valueOf(text string) *value {
	return &value{text: text, write: new(sim.Op), pattern: copies.NewPattern(text)}
}

func TestTheLastStationOfAValueIsNamed(t *testing.T) {
	const restarted = "still had it in log after a restart, "
	for _, tt := range []struct{ operations, want string }{
		{"write log 1.1", "wrote it to log"},
		{"write log x=1; write log .; write log 1,y; sync log", "wrote it to log and synced it"},
		{"write log 1.1; sync log", "wrote it to log and synced it"},
		{"write log 1.1; sync log; remove log",
			"wrote it to log and synced it, but lost its last known copy at 3.000000s"},
		{"write log 1.1; start", restarted + "but no read of that file is seen"},
		{"write log 1.1; write f y; start; read f", restarted + "but no read of that file is seen"},
		{"write log 1.1; start; read log", restarted + "and read that file"},
		{"write log 1.1; start; read log; start", restarted + "but no read of that file is seen"},
	} {
		t.Run(tt.operations, func(t *testing.T) {
			q, v := diskStory(tt.operations).inquire("linearizability"), valueOf("1.1")
			got := (&trail{inquiry: q}).describeStations(v, q.fatesOf(v, q.violation.Seq))
			if want := `the fate of "1.1": n1 ` + tt.want; got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestAValueInPlainFormIsNeverCalledUnwritten(t *testing.T) {
	const unseen = "received it, but no write of it to a file is seen"
	for _, tt := range []struct{ operations, want string }{
		{"write log k471.1,", "still had it in log"},
		{"write log k47:61.1,", "received it, and wrote it or a longer number to log"},
		{"write log k47=1.17", "received it, and wrote it or a longer number to log"},
		{"write log k47=1.12", unseen},
		{"write log k47=1; write log .1 9", unseen},
	} {
		t.Run(tt.operations, func(t *testing.T) {
			s := diskStory("read log; " + tt.operations + "; start")
			s.Events[4].program.segment = rawSegment{data: "put k47 1.1"}
			q, v := s.inquire("linearizability"), newValue("1.1", &sim.Op{Input: "put k47 1.1"})
			v.longer = []copies.Pattern{copies.NewPattern("1.12")}
			got := (&trail{inquiry: q}).describeStations(v, q.fatesOf(v, q.violation.Seq))
			if !strings.Contains(got, tt.want) {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestBytesThatPrecedeTheCallOfAValueAreNoCopy(t *testing.T) {
	for _, tt := range []struct {
		operations string
		isLost     bool
	}{
		{"write version 1.1; !write log 1.1; start; read version", true},
		{"write log v:1.1,; !write log x=1.1; start; read log", true},
		{"write log 1.1; write log 1.1 0; start", false},
	} {
		t.Run(tt.operations, func(t *testing.T) {
			s := diskStory(tt.operations)
			q, v := s.inquire("linearizability"), valueOf("1.1")
			v.write.CallSeq = s.writes[1].seq
			f := q.fatesOf(v, q.violation.Seq)[0]
			if f.isUndone() != tt.isLost || (f.station == written) != tt.isLost {
				t.Errorf("got the station %d in %s, and the loss %v", f.station, f.file, f.loss)
			}
		})
	}
}

func TestAFailedStartShowsWhoWroteItsFiles(t *testing.T) {
	for _, tt := range []struct{ operations, want string }{
		{"!write new x; rename new db; write log y; start", "the write to new does not survive the power loss"},
		{"write db x; write meta y; write log z; start; read meta; read db",
			"the write to db is the last change of a file that the failing start reads"},
		{"write db x; truncate db 0; start",
			"the resizing of db to 0 bytes is the last change of its files before the failing start"},
	} {
		t.Run(tt.operations, func(t *testing.T) {
			s := diskStory(tt.operations)
			s.step(60, 1, event{Event: &fact{Kind: sim.Timeout}})
			s.check(t, "exit:main.load", nil, []string{tt.want}, nil)

			s = diskStory(tt.operations)
			s.step(60, 1, event{Event: &fact{Kind: sim.Receive}}).replied = 1
			s.check(t, "exit:main.load", nil, nil, []string{tt.want})
		})
	}
}
