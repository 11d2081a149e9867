package extreme

import (
	"slices"
	"strings"

	"schism/checker/model"
	"schism/scenarios/internal/clients/padding"
	"schism/scenarios/internal/clients/promise"
)

// The sizes of a large value, in bytes. They exceed a length of 16 bits, the buffer of a socket, and, with any header,
// the common limit of a message or a batch.
const (
	LeastSize   = 70 << 10
	mediumSize  = 300 << 10
	largestSize = 1 << 20
)

// Sizes lists these sizes in ascending order.
var Sizes = [...]int{LeastSize, mediumSize, largestSize}

// Key is the key of the large value in the model kv. No other write replaces the value, so it is in every snapshot.
// And no drawn read asks for it, which would make the run expensive; the final reads do.
const Key = "large"

// earlyUpdates is the number of updates among which the large one is drawn. Most of the faults follow them.
const earlyUpdates = 8

// Value is a large value that has no operation yet. The zero Value is none.
type Value struct {
	size int
	// skipped is the number of updates that still precede it.
	skipped int
}

func (d *drawer) largeValue() Value {
	v := Value{size: oneOf(d, LeastSize, LeastSize, mediumSize, largestSize), skipped: d.index(earlyUpdates)}

	// The largest size is the rarest. A server that rewrites its whole state for each update needs ten times the CPU
	// time for such a run.
	if v.size == largestSize {
		v.size = oneOf(d, mediumSize, largestSize)
	}
	return v
}

// Offer gives the value to r if it is that operation's turn; v is then the zero Value. The caller offers all drawn
// operations of the workload w, in order.
func (v *Value) Offer(w *promise.Workload, r *model.Request) {
	value := writtenBy(r)
	size := min(v.size, Limit(w))
	if value == nil || size <= usualSize(w) {
		return
	}
	if v.skipped > 0 {
		v.skipped--
		return
	}

	unique := strings.TrimSuffix(padding.Remove(*value), "_") // that suffix only ends a value without a size
	*value = padding.Short(unique, size)
	if w.Model == "kv" {
		r.Key = Key
	}
	*v = Value{}
}

// writtenBy returns the first value that r writes unconditionally, or nil.
func writtenBy(r *model.Request) *string {
	switch r.Do {
	case "write", "append", "add", "enqueue":
		return &r.Value
	}
	if i := slices.IndexFunc(r.Txn, func(a model.Access) bool { return a.Write }); i >= 0 {
		return &r.Txn[i].Value
	}
	return nil
}

// Limit returns the size of the largest value that a run of w can get, or 0 if its model has no values.
func Limit(w *promise.Workload) int {
	if w.Model == "kv" || w.Model == "queue" {
		return w.Inputs.MaxValueSize
	}
	// The requests of a log or a set need not have a key, so every later read returns the large element.
	return min(w.Inputs.MaxValueSize, LeastSize)
}

func usualSize(w *promise.Workload) int { return slices.Max(w.Inputs.ValueSizes) }

// SizeOf returns the size of the largest value that an operation writes, or 0 if it has no stated size.
func SizeOf(input any) int {
	r, _ := input.(model.Request)
	size := padding.Size(r.Value)
	for _, a := range r.Txn {
		size = max(size, padding.Size(a.Value))
	}
	return size
}

// IsLarge reports whether an operation writes a value that exceeds all of Workload.ValueSize. w may be nil.
func IsLarge(w *promise.Workload, input any) bool { return w != nil && SizeOf(input) > usualSize(w) }
