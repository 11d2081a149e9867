package kvserver

import (
	"slices"

	"schism/raft/kvapi"
)

// maxHashes is the number of compactions whose hashes a server remembers (mvcc.hashStorageMaxSize).
const maxHashes = 10

// compaction is the hash of a store up to the revision of a compaction, taken just before it: so it begins at the
// revision of the compaction before. A restart forgets these hashes.
type compaction struct {
	revision, before kvapi.Revision
	hash             uint64
}

// compact does a Compact, and remembers the hash at its revision.
func (s *Server) compact(op *kvapi.Op) kvapi.Result {
	hash := s.store.Read(&kvapi.Op{Kind: kvapi.HashKV, Revision: max(op.Revision, kvapi.FirstRevision)})
	r := s.store.Apply(op)
	if r.Code == kvapi.OK {
		if len(s.hashes) == maxHashes {
			s.hashes = slices.Delete(s.hashes, 0, 1)
		}
		s.hashes = append(s.hashes, compaction{op.Revision, hash.Compacted, hash.Hash})
	}
	return r
}

// hash does a HashKV. As in etcd, after a compaction at revision 0 the hash of that revision hides the current one.
func (s *Server) hash(op *kvapi.Op) kvapi.Result {
	for _, c := range s.hashes {
		if c.revision == op.Revision {
			return kvapi.Result{Hash: c.hash, Compacted: c.before}
		}
	}
	return s.store.Read(op)
}
