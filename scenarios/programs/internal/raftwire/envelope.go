package raftwire

import "slices"

// wrapping records in which field a method wraps its replies, as in {"success":true,"data":{"term":2,"ok":false}}.
type wrapping struct {
	// inner is the field that has held a reply with a term and a verdict, or nil.
	inner *label
	// suspects holds the gaps for records that have had a term, but no verdict.
	suspects []suspect
}

// suspect is a record that may be a rejection whose false has been omitted, or may have its verdict under another name.
type suspect struct {
	record   *label
	withdraw func()
}

// suspect records the gap for a record, which confirm may withdraw.
func (w *wrapping) suspect(record *label, withdraw func()) {
	if !slices.ContainsFunc(w.suspects, func(s suspect) bool { return s.record == record }) {
		w.suspects = append(w.suspects, suspect{record, withdraw})
	}
}

// confirm records that the field inner holds the replies.
func (w *wrapping) confirm(inner *label) {
	w.inner = inner
	w.suspects = slices.DeleteFunc(w.suspects, func(s suspect) bool {
		holdsInner := s.record == inner || inner.isWithin(s.record)
		if holdsInner {
			s.withdraw()
		}
		return holdsInner
	})
}

// unwrap returns the fields of the reply proper, followed by those of its envelope under names such as "envelope.code".
// A reply is in an envelope if it has no term itself, but a record with a term and a verdict. Otherwise the result is
// fs, and so it is if the test has given a name that fits fs.
func (r *Reader) unwrap(call *Call, fs fields) fields {
	verdict := verdictOf(call.Message)
	isGiven := func(f field) bool { return f.has(isParent) || r.names.given[verdict] != "" && f.ranks[verdict] == 1 }
	if fs.hasAny(term) || slices.ContainsFunc(fs, isGiven) {
		return fs
	}

	// The known place of a reply needs no verdict. Some methods never have one, and rely on the other methods.
	known := call.method.wrapping.inner
	if !needsVerdict(call.Message, call.method) {
		known = r.envelope
	}
	for _, record := range fs {
		inner := r.flatten(nil, "", record.value, replyDepth)
		isReply := inner.hasAny(term) && (record.label == known || inner.hasAny(verdict))
		if !isReply || !inner.haveTypes(verdict) {
			continue
		}

		r.envelope = record.label
		call.method.wrapping.confirm(record.label)
		for _, f := range fs {
			isOutside := f.label != record.label && !f.isWithin(record.label) && !record.isWithin(f.label)
			if l := r.label("envelope." + f.spelling); isOutside && l.ranks[ignore] == 0 {
				inner = append(inner, field{label: l, value: f.value})
			}
		}
		return inner
	}
	return fs
}

// haveTypes reports whether the term in fs is a number, and the verdict is a flag or absent.
func (fs fields) haveTypes(verdict name) bool {
	n, isNumber := fs.find(term).value.Int()
	isFlag := true
	if f := fs.find(verdict); f != nil {
		_, isFlag = f.value.Bool()
	}
	return isNumber && 0 <= n && n <= maxNumber && isFlag
}
