package zkapi

// MaxRequest is the size in bytes of the largest request that ZooKeeper reads by default (jute.maxbuffer). A server
// closes the connection on which a larger one arrives.
const MaxRequest = 1<<20 - 1

// Null, as the data of a node, is the null that a Java client can write: it has length 0, and a read returns it as null
// again, not as empty data.
const Null = "\x00null\x00"

// DataLength returns the number of bytes of data, which may be [Null].
func DataLength(data string) int {
	if data == Null {
		return 0
	}
	return len(data)
}

// The sizes in bytes of the parts of ZooKeeper's wire format. Texts and lists begin with an int.
const (
	wireInt         = 4
	wireLong        = 8
	wireMultiHeader = 2*wireInt + 1
)

// Size returns the number of bytes of the request for op in ZooKeeper's wire format, with its header. The members of a
// Reconfig do not count.
func (op *Op) Size() int { return 2*wireInt + op.bodySize() }

// bodySize is Size without the header.
func (op *Op) bodySize() int {
	path, data := wireInt+len(op.Path), wireInt+DataLength(op.Data)
	switch op.Kind {
	case Create:
		if op.Mode.IsTTL() {
			data += wireLong
		}
		return path + data + aclSize(op.ACL) + wireInt
	case SetData:
		return path + data + wireInt
	case SetACL:
		return path + aclSize(op.ACL) + wireInt
	case Delete, Check, AddWatch, CheckWatches, RemoveWatches:
		return path + wireInt
	case Exists, GetData, GetChildren:
		return path + 1
	case AddAuth:
		return 2*wireInt + len("digest") + data
	case SetWatches:
		return op.Watches.size()
	case Multi:
		size := wireMultiHeader
		for i := range op.Ops {
			size += wireMultiHeader + op.Ops[i].bodySize()
		}
		return size
	}
	return path
}

// aclSize returns the size of an access list; nil is the open one.
func aclSize(acl []ACL) int {
	if acl == nil {
		acl = OpenACL()
	}
	size := wireInt
	for _, a := range acl {
		size += 3*wireInt + len(a.Scheme) + len(a.ID)
	}
	return size
}

// size returns the size of w, which may be nil.
func (w *WatchList) size() int {
	if w == nil {
		return 0
	}
	size := wireLong
	for _, paths := range w.lists() {
		size += wireInt
		for _, path := range *paths {
			size += wireInt + len(path)
		}
	}
	return size
}
