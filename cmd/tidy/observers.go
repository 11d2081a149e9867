package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"
)

// observer is a set of files that look into the servers of a protocol, and judge what they do.
type observer struct {
	// files are patterns of [path.Match].
	files []string
	// judges is the directory of the protocol. Functions in it and below it are judged, but for those that are in files
	// themselves.
	judges string
	// language is the package with the requests of clients, which are data and may be read by its functions.
	language string
	// reads lists the functions that may be called: each returns a part of the state, or works with a set of servers.
	reads []string
}

// observers is the table of all files that judge servers from inside. The judges in checker import no protocol at all.
var observers = []observer{
	{
		files: []string{
			"raft/ghost*.go", "raft/invariants*.go", "raft/kvserver/ghost*.go",
			"scenarios/internal/builtin/raftkv/membership.go", "scenarios/internal/builtin/kvcheck/*.go",
			"scenarios/internal/builtin/raftkv/journal.go", "scenarios/internal/builtin/raftkv/judge.go",
			"scenarios/internal/builtin/raftkv/bare.go",
			"scenarios/internal/builtin/raftkv/replica.go", "scenarios/internal/builtin/raftkv/witness.go",
		},
		judges: "raft", language: "raft/kvapi",
		reads: []string{
			"(raft.Host).Raft", "(*raft/kvserver.Server).Raft", "(*raft/kvserver.Server).StateHash",
			"(*raft/kvserver.Server).Store", "(*raft/mvcc.Store).Compacted", "(*raft/mvcc.Store).Events",
			"(*raft/mvcc.Store).Revision", "(*raft/kvserver.Client).Subscriptions",
			"(*raft.Node).AppliedIndex", "(*raft.Node).CommitIndex", "(*raft.Node).LastIndex", "(*raft.Node).Leader",
			"(*raft.Node).Log", "(*raft.Node).Receiving", "(*raft.Node).Role", "(*raft.Node).Term", "(*raft.Node).Vote",
			"(*raft.Node).Membership", "(*raft.Node).Transferee", "(*raft/kvserver.Server).Now",
			"(*raft.Node).Handles", "(*raft.settings).slot", "raft.at", "raft.slots",
			"(*raft.Log).Base", "(*raft.Log).Entries", "(*raft.Log).Entry", "(*raft.Log).Last", "(*raft.Log).LastIndex",
			"(raft/quorum.Members).Has", "(raft/quorum.Members).Len", "(raft/quorum.Members).With",
			"raft/kvserver.DecodeCommand", "raft/kvserver.NameOf",
		},
	},
	{
		files: []string{
			"zab/ghost*.go", "zab/invariants*.go", "zab/zkserver/ghost*.go",
			"scenarios/internal/builtin/zabzk/bare.go", "scenarios/internal/builtin/zabzk/judge.go",
			"scenarios/internal/builtin/zabzk/replica.go", "scenarios/internal/builtin/zkcheck/*.go",
		},
		judges: "zab", language: "zab/zkapi",
		reads: []string{
			"(zab.Host).Zab", "(*zab/zkserver.Server).Zab", "(*zab/zkserver.Server).StateHash",
			"(*zab/zkserver.Server).Orphans", "(*zab/ztree.Prep).Outstanding",
			"(*zab/zkserver.Server).Queues", "(*zab/zkserver.Server).Tree", "(*zab.Peer).Phase",
			"(*zab/ztree.Tree).Len", "(*zab/ztree.Tree).Sessions", "(*zab/ztree.Tree).LastProcessed",
			"(*zab.Peer).AppliedIndex", "(*zab.Peer).CommittedIndex", "(*zab.Peer).CurrentEpoch",
			"(*zab.Peer).Pending",
			"(*zab.Peer).History", "(*zab.Peer).Leader", "(*zab.Peer).Reign", "(*zab.settings).slot",
			"(*zab.History).At", "(*zab.History).Base", "(*zab.History).Last", "(*zab.History).LastIndex",
			"(zab.Servers).Has", "(zab.Servers).Len", "(zab.Servers).With",
			"(zab.Zxid).Counter", "(zab.Zxid).Epoch",
		},
	},
}

// checkObservers finds observers that decide by a function which they judge.
func (c *checker) checkObservers(f *file) {
	i := slices.IndexFunc(observers, func(o observer) bool { return o.has(f.path) })
	if i < 0 || f.info == nil {
		return
	}
	c.module.judgedBy(&observers[i], f, func(at token.Pos, name string) {
		if !slices.Contains(observers[i].reads, name) {
			c.at(f, at, ruleObserver, name)
		}
	})
}

// judgedBy calls each for every use of a function that o judges in f, which is one of its files.
func (m *module) judgedBy(o *observer, f *file, each func(at token.Pos, name string)) {
	for n := range ast.Preorder(f.syntax) {
		id, _ := n.(*ast.Ident)
		if called, ok := f.info.Uses[id].(*types.Func); ok && called.Pkg() != nil {
			dir, _ := m.inModule(called.Pkg().Path())
			mine := o.has(m.fset.Position(called.Pos()).Filename)
			if within(dir, o.judges) && dir != o.language && !mine {
				each(id.Pos(), strings.ReplaceAll(called.FullName(), m.path+"/", ""))
			}
		}
	}
}

// has reports whether the file with the given name belongs to the observer.
func (o *observer) has(name string) bool {
	return slices.ContainsFunc(o.files, func(pattern string) bool {
		ok, err := path.Match(pattern, name)
		return ok && err == nil
	})
}
