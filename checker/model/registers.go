package model

import (
	"maps"

	"schism/checker"
	"schism/sim"
)

// Register returns the specification of registers with the operations "read" and "write".
func Register() *checker.Spec[string, Request, Reply] { return registers("", equal) }

// CASRegister returns the specification of registers with the operations "read", "write" and "cas". A "cas" whose reply
// is No found another value than Request.Old. If its reply has a Value, that is the value that it found.
func CASRegister() *checker.Spec[string, Request, Reply] { return registers("", equal) }

// equal reports whether a value shows that another one was written.
func equal(seen, written string) bool { return seen == written }

// registers returns a specification of registers that hold the value initial at first. shows reports whether a value
// that was seen shows that a write of another one took effect.
func registers(initial string, shows func(seen, written string) bool) *checker.Spec[string, Request, Reply] {
	return &checker.Spec[string, Request, Reply]{
		Init:     func() string { return initial },
		Step:     stepRegister,
		Key:      keyOf,
		ReadOnly: isRead,
		Observes: func(w, in *Request, out *Reply) bool { return observesWrite(w, in, out, shows) },
		Access:   func(in *Request, out *Reply) (checker.RegisterAccess, bool) { return access(initial, in, out) },
		Decide:   refuteRegister,
		Describe: Describe,
		DescribeState: func(value string) string {
			if value == "" {
				return "no value"
			}
			return word(value)
		},
	}
}

// access returns the operation as a read or write of a register that holds the value initial at first.
func access(initial string, in *Request, out *Reply) (a checker.RegisterAccess, ok bool) {
	value := func(v string) string {
		switch v {
		case initial:
			return "" // which stands for the first value
		case "":
			return "\x00" // which differs from it
		}
		return v
	}
	refused := out != nil && out.No
	switch {
	case in.Do == "write" && !refused:
		a.Write, a.Value = true, value(in.Value)
	case in.Do == "append" && !refused && initial == "":
		a.Write, a.Value, a.Extend = true, in.Value, true
	case in.Do == "delete" && !refused:
		a.Write, a.Value = true, value("")
	case in.Do == "delete":
		a.Value = value("")
	case in.Do == "cas" && !refused:
		a.Write, a.Value, a.Swap, a.Old = true, value(in.Value), true, value(in.Old)
	case in.Do == "cas" && out.Value == "":
		a.Swap, a.Old = true, value(in.Old)
	case in.Do == "cas" && out.Value != in.Old, in.Do == "read" && out != nil && !refused:
		a.Value = value(out.Value)
	default:
		return a, false
	}
	return a, true
}

// stepRegister is the Step of the specifications whose state is one value.
func stepRegister(value string, in *Request, out *Reply) (next string, allowed bool) {
	switch in.Do {
	case "read":
		return value, out == nil || out.Value == value && !out.No
	case "cas":
		return stepCAS(value, in, out)
	case "delete":
		return "", out == nil || !out.No || value == ""
	case "append":
		next = value + in.Value
	case "write":
		next = in.Value
	}
	return next, out == nil || !out.No
}

// stepCAS is stepRegister for "cas".
func stepCAS(value string, in *Request, out *Reply) (next string, allowed bool) {
	matches := value == in.Old
	if out != nil && (out.No == matches || out.No && out.Value != "" && out.Value != value) {
		return value, false
	}
	if matches {
		return in.Value, true
	}
	return value, true
}

// observesWrite is the condition Observes of the specifications whose state is one value. An operation observes w if it
// may have met the value that w left.
func observesWrite(w, in *Request, out *Reply, shows func(seen, written string) bool) bool {
	switch {
	case in.Do == "read":
		return out != nil && shows(out.Value, w.Value)
	case in.Do == "delete":
		return out != nil && out.No && w.Value == ""
	case in.Do != "cas":
		return false
	case out == nil || !out.No:
		return shows(in.Old, w.Value)
	case out.Value != "":
		return shows(out.Value, w.Value)
	}
	return w.Value != in.Old || w.Do == "append"
}

// isRead reports whether in leaves every state as it was.
func isRead(in *Request) bool {
	if in.Do != "txn" {
		return in.Do == "read"
	}
	for _, a := range in.Txn {
		if a.Write {
			return false
		}
	}
	return true
}

// keyOf returns the name of the object that in uses.
func keyOf(in *Request) string { return in.Key }

// MultiRegister returns the specification of registers that are read and written together by the operation "txn". Each
// transaction happens at one instant. "read" and "write" are transactions on one register.
func MultiRegister() *checker.Spec[map[string]string, Request, Reply] {
	return &checker.Spec[map[string]string, Request, Reply]{
		Init:          func() map[string]string { return nil },
		Step:          stepMulti,
		Equal:         maps.Equal[map[string]string, map[string]string],
		Hash:          hashOfTable,
		ReadOnly:      isRead,
		Observes:      observesMulti,
		Describe:      Describe,
		DescribeState: tableText,
	}
}

// stepMulti is the Step of MultiRegister.
func stepMulti(table map[string]string, in *Request, out *Reply) (next map[string]string, allowed bool) {
	next = table
	for i, a := range accessesOf(in) {
		if !a.Write {
			if out != nil && valueAt(out, i) != next[a.Key] {
				return table, false
			}
			continue
		}
		if next = maps.Clone(next); next == nil {
			next = make(map[string]string)
		}
		next[a.Key] = a.Value
		if a.Value == "" {
			delete(next, a.Key)
		}
	}
	return next, out == nil || !out.No
}

// accessesOf returns the reads and writes of in.
func accessesOf(in *Request) []Access {
	if in.Do == "txn" {
		return in.Txn
	}
	return []Access{{Write: in.Do == "write", Key: in.Key, Value: in.Value}}
}

// valueAt returns the value that the i-th access of a transaction read.
func valueAt(out *Reply, i int) string {
	switch {
	case i < len(out.Values):
		return out.Values[i]
	case i == 0:
		return out.Value
	}
	return ""
}

// observesMulti is the Observes of MultiRegister.
func observesMulti(w, in *Request, out *Reply) bool {
	for i, a := range accessesOf(in) {
		for _, written := range accessesOf(w) {
			if !a.Write && written.Write && written.Key == a.Key && out != nil && valueAt(out, i) == written.Value {
				return true
			}
		}
	}
	return false
}

// hashOfTable returns a hash that does not depend on the order of the entries.
func hashOfTable(table map[string]string) (sum uint64) {
	for key, value := range table { // order: a sum has none
		sum += uint64(sim.Digest(0).MixString(key).MixString(value))
	}
	return sum
}
