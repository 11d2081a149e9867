package main

import (
	"encoding/binary"
	"strconv"
	"strings"

	"schism/sim"
	"schism/zab/zkapi"
)

// opCodes has the numbers of operations (ZooDefs.OpCode): of those forms whose replies have a stat.
var opCodes = map[zkapi.OpKind]int{
	zkapi.Delete: 2, zkapi.Exists: 3, zkapi.GetData: 4, zkapi.SetData: 5, zkapi.GetACL: 6, zkapi.SetACL: 7,
	zkapi.Sync: 9, zkapi.GetChildren: 12, zkapi.Check: 13, zkapi.Multi: 14, zkapi.Create: 15, zkapi.Reconfig: 16,
	zkapi.CheckWatches: 17, zkapi.RemoveWatches: 18, zkapi.AddAuth: 100, zkapi.SetWatches: 105, zkapi.AddWatch: 106,
	zkapi.CloseSession: -11,
}

// The numbers of the other forms of Create, and of an error in a Multi.
const createWithoutStat, createContainer, createTTL, errorCode = 1, 19, 21, -1

// codeOf returns the number of an operation.
func codeOf(op *zkapi.Op) int {
	switch {
	case op.Mode.IsTTL():
		return createTTL
	case op.Mode == zkapi.Container:
		return createContainer
	}
	return opCodes[op.Kind]
}

// jute is a message in ZooKeeper's wire format. Each method appends a value.
type jute []byte

func (b jute) int(n int) jute    { return binary.BigEndian.AppendUint32(b, uint32(n)) }
func (b jute) long(n int64) jute { return binary.BigEndian.AppendUint64(b, uint64(n)) }
func (b jute) bool(v bool) jute  { return append(b, byte(sim.Bit(v))) }

func (b jute) text(s string) jute {
	if s == zkapi.Null {
		return b.int(-1)
	}
	return append(b.int(len(s)), s...)
}

func (b jute) texts(list []string) jute {
	b = b.int(len(list))
	for _, s := range list {
		b = b.text(s)
	}
	return b
}

// list appends one text with commas between the elements.
func (b jute) list(elements []string) jute {
	if len(elements) == 0 {
		return b.text(zkapi.Null)
	}
	return b.text(strings.Join(elements, ","))
}

func (b jute) acl(list []zkapi.ACL) jute {
	if list == nil {
		list = zkapi.OpenACL()
	}
	b = b.int(len(list))
	for _, a := range list {
		b = b.int(int(a.Perms)).text(a.Scheme).text(a.ID)
	}
	return b
}

// op appends the body of a request. Of a Reconfig, only the servers that join or leave are sent.
func (b jute) op(op *zkapi.Op) jute {
	switch op.Kind {
	case zkapi.CloseSession:
		return b
	case zkapi.AddAuth:
		return b.int(0).text("digest").text(op.Data)
	case zkapi.SetWatches:
		w := op.Watches
		return b.long(int64(w.Relative)).texts(w.Data).texts(w.Exist).texts(w.Child).texts(w.Persistent).
			texts(w.Recursive)
	case zkapi.Reconfig:
		leaving := each(op.Change.Leaving, func(n sim.NodeID) string { return strconv.Itoa(n.Number()) })
		return b.list(each(op.Change.Joining, serverLine)).list(leaving).list(nil).long(int64(op.Change.From))
	case zkapi.Multi:
		for i := range op.Ops {
			b = b.int(codeOf(&op.Ops[i])).bool(false).int(-1).op(&op.Ops[i])
		}
		return b.int(-1).bool(true).int(-1)
	}
	return b.text(op.Path).behindPath(op)
}

// behindPath appends the rest of a request about one node.
func (b jute) behindPath(op *zkapi.Op) jute {
	switch op.Kind {
	case zkapi.Create:
		if b = b.text(op.Data).acl(op.ACL).int(int(op.Mode)); op.Mode.IsTTL() {
			return b.long(int64(op.TTL))
		}
	case zkapi.SetData:
		return b.text(op.Data).int(int(op.Version))
	case zkapi.SetACL:
		return b.acl(op.ACL).int(int(op.Version))
	case zkapi.Delete, zkapi.Check:
		return b.int(int(op.Version))
	case zkapi.Exists, zkapi.GetData, zkapi.GetChildren:
		return b.bool(op.Watch)
	case zkapi.AddWatch:
		return b.int(int(op.WatchMode - zkapi.PersistentWatch))
	case zkapi.CheckWatches, zkapi.RemoveWatches:
		return b.int(int(op.Watcher))
	}
	return b
}

// juteReader reads a message. Beyond its end it reads zeros, and sets failed.
type juteReader struct {
	rest   []byte
	failed bool
}

// take returns the next n bytes.
func (r *juteReader) take(n int) (b []byte) {
	if n > len(r.rest) {
		r.failed = true
		return make([]byte, 8)
	}
	b, r.rest = r.rest[:n], r.rest[n:]
	return b
}

func (r *juteReader) int() int32  { return int32(binary.BigEndian.Uint32(r.take(4))) }
func (r *juteReader) long() int64 { return int64(binary.BigEndian.Uint64(r.take(8))) }
func (r *juteReader) bool() bool  { return r.take(1)[0] != 0 }
func (r *juteReader) count() int  { return min(int(r.int()), len(r.rest)) }

func (r *juteReader) text() string {
	n := r.int()
	if n < 0 {
		return zkapi.Null
	}
	return string(r.take(int(n)))
}

func (r *juteReader) stat() zkapi.Stat {
	return zkapi.Stat{
		Czxid: zkapi.Zxid(r.long()), Mzxid: zkapi.Zxid(r.long()),
		Ctime: zkapi.Millis(r.long()), Mtime: zkapi.Millis(r.long()),
		Version: zkapi.Version(r.int()), Cversion: zkapi.Version(r.int()), Aversion: zkapi.Version(r.int()),
		EphemeralOwner: zkapi.SessionID(r.long()), DataLength: r.int(), NumChildren: r.int(),
		Pzxid: zkapi.Zxid(r.long()),
	}
}

// result reads the reply to an operation that has succeeded.
func (r *juteReader) result(kind zkapi.OpKind) (x zkapi.Result) {
	switch kind {
	case zkapi.SetData, zkapi.SetACL, zkapi.Exists:
	case zkapi.Create:
		x.Path = r.text()
	case zkapi.GetData, zkapi.Reconfig:
		x.Data = r.text()
	case zkapi.GetChildren:
		for range r.count() {
			x.Children = append(x.Children, r.text())
		}
	case zkapi.GetACL:
		for range r.count() {
			x.ACL = append(x.ACL, zkapi.ACL{Perms: zkapi.Perms(r.int()),
				Identity: zkapi.Identity{Scheme: r.text(), ID: r.text()}})
		}
	case zkapi.Multi:
		return r.multi()
	default:
		r.rest = nil // a sync repeats its path, and an AddWatch its code
		return x
	}
	x.Stat = r.stat()
	return x
}

// multi reads the results of the parts of a Multi. Its code is the first error.
func (r *juteReader) multi() (whole zkapi.Result) {
	for {
		code, done, _ := int(r.int()), r.bool(), r.int()
		if done || r.failed {
			return whole
		}
		var part zkapi.Result
		switch code {
		case errorCode:
			part.Code = zkapi.Code(r.int())
		case createWithoutStat:
			part.Path = r.text()
		case opCodes[zkapi.Create], createContainer, createTTL:
			part = r.result(zkapi.Create)
		case opCodes[zkapi.SetData]:
			part = r.result(zkapi.SetData)
		}
		if whole.Results = append(whole.Results, part); whole.Code == zkapi.OK {
			whole.Code = part.Code
		}
	}
}
