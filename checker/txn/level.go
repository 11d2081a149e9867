package txn

// Level is a level of isolation. It forbids anomalies.
type Level struct {
	// Name is the name of the level, such as "serializable".
	Name string
	// shapes is the number of [shapes] that it forbids, and orders the number of [orders] that count.
	shapes, orders int
	// dirty is set if reads of aborted and intermediate values are allowed, unrepeatable if a transaction may read
	// different values of one key.
	dirty, unrepeatable bool
}

// The levels of isolation, from the weakest to the strongest.
var (
	// ReadUncommitted forbids G0.
	ReadUncommitted = Level{Name: "read-uncommitted", shapes: 1, orders: 1, dirty: true, unrepeatable: true}
	// ReadCommitted also forbids G1a, G1b and G1c.
	ReadCommitted = Level{Name: "read-committed", shapes: 2, orders: 1, unrepeatable: true}
	// SnapshotIsolation also forbids G-single and G-nonadjacent: each transaction reads from a snapshot, and of two
	// concurrent ones that write the same key, one is aborted.
	SnapshotIsolation = Level{Name: "snapshot-isolation", shapes: 4, orders: 1}
	// Serializable also forbids G2: some serial order explains all reads.
	Serializable = Level{Name: "serializable", shapes: 5, orders: 1}
	// SessionSerializable also forbids the anomalies with the suffix "-process": the serial order keeps the order of
	// the transactions of each process.
	SessionSerializable = Level{Name: "strong-session-serializable", shapes: 5, orders: 2}
	// StrictSerializable also forbids the anomalies with the suffix "-realtime": in the serial order, a transaction
	// that returned before another one was called comes first.
	StrictSerializable = Level{Name: "strict-serializable", shapes: 5, orders: 3}
)

// Levels returns the levels above, from the weakest to the strongest. [NamedLevels] has more.
func Levels() []Level {
	return []Level{ReadUncommitted, ReadCommitted, SnapshotIsolation, Serializable, SessionSerializable,
		StrictSerializable}
}

// NamedLevels returns [Levels] and the other levels of Elle that Judge supports. The prefix "strong-session-" adds the
// order within each process to a level, and "strong-" the order in time. Without reads of predicates, repeatable-read
// equals serializable.
func NamedLevels() []Level {
	all := Levels()
	for _, l := range []Level{ReadUncommitted, ReadCommitted, SnapshotIsolation} {
		all = append(all, l.variant("strong-session-"+l.Name, 2), l.variant("strong-"+l.Name, 3))
	}
	return append(all, Serializable.variant("repeatable-read", 1), Serializable.variant("strong-serializable", 3))
}

// variant returns l with another name and another number of [orders].
func (l Level) variant(name string, orders int) Level {
	l.Name, l.orders = name, orders
	return l
}

// RealTime reports whether the level depends on the order of calls and returns in time.
func (l Level) RealTime() bool { return l.orders == len(orders) }

// proofs returns stronger levels that are quicker to prove if they hold, because they leave fewer orders to search.
func (l Level) proofs(objects Object) (stronger []Level) {
	if objects == Lists || l.unrepeatable {
		return nil
	}
	if !l.RealTime() {
		stronger = append(stronger, StrictSerializable)
	}
	if l.shapes < len(shapes) {
		if !l.RealTime() {
			stronger = append(stronger, l.variant(l.Name, len(orders)))
		}
		stronger = append(stronger, Serializable.variant(l.Name, l.orders))
	}
	return stronger
}

// kinds is a set of kinds of edges.
type kinds uint16

// The kinds of edges between transactions T1 and T2.
const (
	// writeWrite means that T2 wrote a later version of a key than T1.
	writeWrite kinds = 1 << iota
	// writeRead means that T2 read a version that T1 wrote.
	writeRead
	// readWrite means that T1 read a version of a key, and T2 wrote a later one: an antidependency.
	readWrite
	// updateWrite means that T1 read a version and wrote a later one, as T2 did. If no update is lost, T1 wrote first.
	updateWrite
	// sameProcess means that one process called T1 before T2.
	sameProcess
	// realTime means that T1 returned before T2 was called.
	realTime
	// sessionWrite and sessionRead are like writeWrite and readWrite, if the order of the versions follows from that in
	// which a process called. For timedWrite and timedRead, it follows from the times of calls and returns.
	sessionWrite
	sessionRead
	timedWrite
	timedRead
	// link is the kind of an edge out of a hub, which continues the edge that led to the hub.
	link
)

// antidependencies are the edges from a read to a later write.
const antidependencies = readWrite | updateWrite | sessionRead | timedRead

// rule is a condition for the antidependencies in a cycle.
type rule uint8

const (
	// anyNumber allows any number of those kinds that a shape has.
	anyNumber rule = iota
	// exactlyOne requires one antidependency.
	exactlyOne
	// apart allows antidependencies that do not follow each other.
	apart
)

// shape is a form of cycles.
type shape struct {
	name  string
	kinds kinds
	rule  rule
}

// shapes has the forms of cycles. Each contains those before it.
var shapes = []shape{
	{"G0", writeWrite, anyNumber},
	{"G1c", writeWrite | writeRead, anyNumber},
	{"G-single", writeWrite | writeRead | readWrite | updateWrite, exactlyOne},
	{"G-nonadjacent", writeWrite | writeRead | readWrite | updateWrite, apart},
	{"G2", writeWrite | writeRead | readWrite | updateWrite, anyNumber},
}

// orders has the orders that may count beside the dependencies, with the suffixes of their anomalies. Each contains
// those before it.
var orders = []struct {
	suffix string
	kinds  kinds
}{{"", 0}, {"-process", sameProcess | sessionWrite | sessionRead},
	{"-realtime", sameProcess | realTime | timedWrite | timedRead}}

// pattern returns the form of cycles with the numbers of a shape and of an order.
func pattern(number, order int) shape {
	p := shapes[number]
	p.name += orders[order].suffix
	p.kinds |= orders[order].kinds
	if number < 2 {
		p.kinds &^= antidependencies
	}
	return p
}
