package model

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"schism/checker"
	"schism/checker/internal/literal"
	"schism/sim"
)

// Details holds the parts of the operations on registers for which [Request] and [Reply] have no field: versions, and
// the values in the replies to writes. See [Model.WithDetails].
//
// Versions are opaque tokens. A write may give its key any token, but until the key is deleted, one token never stands
// for two values. So a hash of the value is a version, too. A missing key matches only a token that a read of no
// value shows, or else one that a refusal or a Tombstone shows and no reply shows with a value. The delete of a missing
// key may succeed under any condition, since it changes nothing.
type Details struct {
	// Of maps the input of an operation to its detail. An operation with a detail must not share its input.
	Of map[*Request]Detail
	// Counted is set if the version of a key is instead the number of its writes, as in the lab of MIT 6.5840.
	Counted bool
}

// Detail is the part of [Details] about one operation.
type Detail struct {
	// If is the version that the key must have for the write to succeed, or "". A write that is refused has found
	// another version.
	If string
	// IfMissing and IfExists take the place of If for a write that asks only whether the key exists.
	IfMissing, IfExists bool
	// Version is the version of the key after the operation, or "" if the reply has none.
	Version string
	// Tombstone is the version in a reply that leaves the key missing, or "". Stores return the version of the
	// deletion there, the last one of the key, or that of the whole store. So it binds no other operation.
	Tombstone string
	// Before and After, if not nil, are the values of the key before and after the write, as its reply shows them.
	Before, After *string
	// Missing is set if the write was refused because the key does not exist.
	Missing bool
	// Maybe is set if the write was either done or refused before its return, and the reply does not show which.
	Maybe bool
}

// IsConditional reports whether the write has a condition.
func (d Detail) IsConditional() bool { return d.If != "" || d.IfMissing || d.IfExists }

// admits reports whether the existence of a key meets the condition.
func (d Detail) admits(s versioned) bool {
	if s.isAbsent {
		return !d.IfExists
	}
	return !d.IfMissing
}

// shows reports whether the values in the reply to a write, if any, are the given ones.
func (d Detail) shows(before, after string) bool {
	return (d.Before == nil || *d.Before == before) && (d.After == nil || *d.After == after)
}

// WithDetails returns m, which must be "register", "cas-register" or "kv", for a history that has details.
//
// At the level "osc", the version that a read returns must fit the writes before it, but binds no later operation.
func (m Model) WithDetails(d Details) Model {
	if len(d.Of) == 0 {
		return m
	}
	m.details = d
	return m.with(d.judge)
}

// Describe is like the function [Describe], and adds the detail of the operation.
func (d Details) Describe(in *Request, out *Reply) string {
	if detail, ok := d.Of[in]; ok {
		return describeDetailed(&detailedRequest{Request: *in, Detail: detail}, out)
	}
	return Describe(in, out)
}

// detailedRequest is the input of an operation in a search. The part of its detail that comes from the reply counts
// only while the operation has a reply.
type detailedRequest struct {
	Request
	Detail
}

func describeDetailed(in *detailedRequest, out *Reply) string {
	request := in.Request.String()
	reply := strings.TrimPrefix(Describe(&in.Request, out), request)
	switch {
	case in.If != "":
		request += " if version " + word(in.If)
	case in.IfMissing:
		request += " if missing"
	case in.IfExists:
		request += " if it exists"
	}
	switch {
	case out == nil:
		return request + reply
	case in.Maybe:
		reply = " -> maybe"
	case in.Missing:
		reply = " -> no such key"
	case in.Before != nil:
		reply = " -> ok, was " + word(*in.Before)
	case in.After != nil:
		reply = " -> ok, is " + word(*in.After)
	}
	if in.Version != "" {
		reply += ", version " + word(in.Version)
	}
	return request + reply
}

// judge is the judge of a history with details.
func (d Details) judge(history []sim.Op, initial string, o checker.Options) (checker.Report, error) {
	first, err := initialValues(history, initial)
	if err != nil {
		return checker.Report{}, err
	}
	ops := slices.Clone(history)
	originals := make(map[any]*Request, len(ops))
	for i := range ops {
		in := requestOf(&ops[i])
		ops[i].Input = &detailedRequest{Request: *in, Detail: d.Of[in]}
		originals[ops[i].Input] = in
	}
	rules := versionRules{counted: d.Counted, first: first, tokens: tokensOf(ops, nil)}
	// The ordering osc finds the reads by ReadOnly, so they must leave the state alone.
	rules.readsBind = o.Ordering.String() != "osc" && (!d.Counted || initial != "")
	report := checker.JudgeWith(rules.spec(), ops, o)

	// Some stores number the versions of a recreated key from the start. To allow that, a state must remember all its
	// tokens, which makes a long history slow. So only a history that needs it gets that second search.
	if deleted := deletedKeys(ops); report.Verdict != checker.Valid && len(deleted) > 0 && !d.Counted {
		rules.tokens = tokensOf(ops, deleted)
		report = checker.JudgeWith(rules.spec(), ops, o)
	}

	for i := range report.Core {
		report.Core[i].Input = originals[report.Core[i].Input]
	}
	return report, nil
}

// versioned is the state of a key with versions.
type versioned struct {
	// started is false while the key has its initial value, which Spec.Init cannot know.
	started bool
	value   string
	// isAbsent is set if the key does not exist, as opposed to having the empty value.
	isAbsent bool
	// version is "" until an operation shows it. Until then, excluded holds the versions that refusals rule out.
	version  string
	excluded textSet
	// bound holds each contested token that the key has had since it was created, alone and with its value.
	bound textSet
}

// textSet is a set that == can compare: its elements, in quotes and sorted, each on a line.
type textSet string

func (s textSet) has(element string) bool {
	return strings.Contains(string(s)+"\n", "\n"+strconv.Quote(element)+"\n")
}

func (s textSet) with(element string) textSet {
	lines := strings.Split(string(s), "\n")
	line := strconv.Quote(element)
	if at, found := slices.BinarySearch(lines, line); !found {
		lines = slices.Insert(lines, at, line)
	}
	return textSet(strings.Join(lines, "\n"))
}

// versionRules is the specification of registers with versions, for one history.
type versionRules struct {
	counted bool
	first   literal.State
	tokens  map[keyVersion]token
	// readsBind is set if a read that shows an unknown version records it in the state.
	readsBind bool
}

func (r versionRules) spec() *checker.Spec[versioned, detailedRequest, Reply] {
	return &checker.Spec[versioned, detailedRequest, Reply]{
		Init:  func() versioned { return versioned{} },
		Step:  r.step,
		Equal: func(a, b versioned) bool { return a == b },
		Hash:  func(s versioned) uint64 { return uint64(sim.Digest(0).MixString(s.value).MixString(s.version)) },
		Key:   func(in *detailedRequest) string { return in.Key },
		ReadOnly: func(in *detailedRequest) bool {
			return in.Do == "read" && (in.Version == "" || !r.readsBind)
		},
		Describe:      describeDetailed,
		DescribeState: describeVersioned,
	}
}

func describeVersioned(s versioned) string {
	text := word(s.value)
	switch {
	case !s.started:
		return "the initial value"
	case s.value == "":
		text = "no value"
	}
	if s.version != "" {
		text += ", version " + word(s.version)
	}
	return text
}

func (r versionRules) step(before versioned, in *detailedRequest, out *Reply) (next versioned, allowed bool) {
	s := before
	if !s.started {
		s = r.created(r.first.Of(in.Key))
	}
	switch {
	case in.Do == "read" && out == nil:
		return before, true
	case in.Do == "read":
		next, allowed = r.show(s, in.Key, in.Version)
		if !r.readsBind || in.Version == "" {
			next = before
		}
		return next, allowed && !out.No && out.Value == s.value
	case out != nil && out.No:
		return r.refuse(s, in, out)
	}

	matched, matches := r.show(s, in.Key, in.If)
	switch {
	case !s.isAbsent || r.counted:
	case in.Do == "delete":
		return s, out == nil || in.shows("", "")
	case in.If != "":
		matches = matches && r.tokens[keyVersion{in.Key, in.If}].fitsMissingKey()
	}
	if !matches || !in.admits(s) || in.Do == "cas" && s.value != in.Old {
		return before, out == nil || in.Maybe
	}
	next = r.written(matched, in)
	if out == nil {
		return next, true
	}
	if !in.shows(s.value, next.value) {
		return before, false
	}
	return r.show(next, in.Key, in.Version)
}

// created returns the state of a key that has no past.
func (r versionRules) created(value string) versioned {
	s := versioned{started: true, value: value, isAbsent: value == ""}
	if r.counted && value == "" {
		s.version = "0"
	}
	return s
}

// written returns the state after a write that succeeds.
func (r versionRules) written(s versioned, in *detailedRequest) versioned {
	if in.Do == "delete" {
		return r.created("")
	}
	next := versioned{started: true, bound: s.bound}
	next.value, _ = stepRegister(s.value, &in.Request, nil)
	if count, err := strconv.ParseUint(s.version, 10, 64); r.counted && err == nil {
		next.version = strconv.FormatUint(count+1, 10)
	}
	return next
}

// refuse is step for a write that was refused.
func (r versionRules) refuse(s versioned, in *detailedRequest, out *Reply) (next versioned, allowed bool) {
	s, allowed = r.show(s, in.Key, in.Version)
	switch {
	case !allowed || out.Value != "" && out.Value != s.value:
		return s, false
	case in.Missing && r.counted:
		return s, s.version == "0" && in.If != "0"
	case in.Missing:
		return s, s.value == ""
	case in.Do == "cas" && s.value != in.Old, in.Do == "delete" && s.value == "", !in.admits(s):
		return s, true
	case in.If == "" || s.version == in.If:
		return s, false
	}
	if _, possible := r.show(s, in.Key, in.If); possible {
		s.excluded = s.excluded.with(in.If)
	}
	return s, true
}

// show returns the state in which a key is known to have a version, and whether s allows that. The version "" shows
// nothing.
func (r versionRules) show(s versioned, key, version string) (next versioned, allowed bool) {
	if version == "" || s.version != "" {
		return s, version == "" || version == s.version
	}
	if s.excluded.has(version) {
		return s, false
	}
	switch t := r.tokens[keyVersion{key, version}]; {
	case r.counted:
	case t.isContested():
		pair := version + "\x00" + s.value
		if s.bound.has(version) && !s.bound.has(pair) {
			return s, false
		}
		s.bound = s.bound.with(version).with(pair)
	case t.isShown && t.value != s.value:
		return s, false
	}
	s.version = version
	s.excluded = ""
	return s, true
}

// keyVersion is a version of a key.
type keyVersion struct{ key, version string }

// token is the evidence of a whole history on one version of a key. It keeps states small: if all replies show a
// version with one value, no state needs to remember that pair.
type token struct {
	// uses counts the operations that may find or leave this version.
	uses int
	// isShown is set if a reply shows the version with a value. isAmbiguous is set if it may have another value, too.
	isShown, isAmbiguous bool
	value                string
	// isShownEmpty is set if a read shows the version without a value, and isHinted if a refusal or a tombstone does.
	isShownEmpty, isHinted bool
}

// fitsMissingKey reports whether a reply may have shown the version for a key that does not exist.
func (t token) fitsMissingKey() bool { return t.isShownEmpty || t.isHinted && !t.isShown }

// isContested reports whether only the order of the operations decides for which value the token stands.
func (t token) isContested() bool { return t.uses > 1 && (t.isAmbiguous || !t.isShown) }

// deletedKeys returns the keys that a history of detailed requests may delete.
func deletedKeys(history []sim.Op) map[string]bool {
	deleted := make(map[string]bool)
	for i := range history {
		if in := history[i].Input.(*detailedRequest); in.Do == "delete" {
			deleted[in.Key] = true
		}
	}
	return deleted
}

// tokensOf returns the evidence on each version in a history of detailed requests. The keys in reused may have a token
// again, with a value that no reply shows.
func tokensOf(history []sim.Op, reused map[string]bool) map[keyVersion]token {
	tokens := make(map[keyVersion]token)
	use := func(key, version, value string, showsValue bool) {
		if version == "" {
			return
		}
		t := tokens[keyVersion{key, version}]
		t.uses++
		if showsValue {
			t.isAmbiguous = t.isAmbiguous || reused[key] || t.isShown && t.value != value
			t.isShown = true
			t.isShownEmpty = t.isShownEmpty || value == ""
			t.value = value
		}
		tokens[keyVersion{key, version}] = t
	}
	for i := range history {
		in := history[i].Input.(*detailedRequest)
		out := replyOf(&history[i])
		if !out.No {
			use(in.Key, in.If, "", false)
		}
		switch {
		case history[i].Outcome != sim.OK:
		case in.Do == "read":
			use(in.Key, in.Version, out.Value, true)
		default:
			use(in.Key, in.Version, in.Value, !out.No && (in.Do == "write" || in.Do == "cas"))
		}
		if hint := (keyVersion{in.Key, cmp.Or(in.Tombstone, in.Version)}); out.No || in.Tombstone != "" {
			t := tokens[hint]
			t.isHinted = true
			tokens[hint] = t
		}
	}
	return tokens
}
