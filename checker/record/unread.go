package record

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker/model"
)

// Unread lists the parts of writes that have no meaning to the reader, and that may hide a violation.
type Unread []unreadPart

// unreadPart is a field of the input of some writes, which may be a condition, or the value in their replies.
type unreadPart struct {
	// line is the first line that has it, and do the operation there.
	line int
	do   string
	// path is the path of the field. If it is "", reply is the value in the reply.
	path, reply string
	// role is the field of a mapping that its name suggests, or "". It is anyField if the name leaves that open,
	// as that of a version does in a flat line. mayBeVersion is set if the model could take the field for a version.
	role         string
	mayBeVersion bool
	// isBeside is set if the field only shares a flat line with the arguments, and its name suggests no version.
	isBeside bool
	// keep is the item that lets other operations still read the field if it is ignored, or "".
	keep string
}

// anyField stands in an item for a field that only the user knows.
const anyField = "FIELD"

// String returns the problems and their remedy in one line, or "" if there are none.
func (all Unread) String() string {
	if len(all) == 0 {
		return ""
	}
	return "line " + all.question().Error()
}

// question returns the question about all parts, of which there is at least one.
func (all Unread) question() *question {
	var problems, items []string
	for _, u := range all[:min(len(all), maxQuestions)] {
		problem := fmt.Sprintf("the field %s of this %s was not read", quote(u.path), u.do)
		item := u.keep + itemFor(ignore, u.path)
		switch {
		case u.path == "":
			problem = fmt.Sprintf("the value %s in the reply to this %s was not checked (if it is the key's old or "+
				"new value, use reply.%[2]s=old or reply.%[2]s=new)", quote(u.reply), u.do)
			item = replyField + "." + u.do + "=" + ignore
		case u.role == anyField:
			problem += " (FIELD is version if it is a condition on the key, if-missing if it is set where the key " +
				"must not exist, output-version if the reply has it, or else ignore)"
			item = itemFor(u.role, u.path)
		case u.role != "":
			problem += fmt.Sprintf(" (if it is not the key's version, use %s)", item)
			item = itemFor(u.role, u.path)
		case u.mayBeVersion:
			problem += fmt.Sprintf(" (if the key must have that version, use %s; if it must not exist, %s)",
				itemFor(inputVersion, u.path), itemFor(ifMissing, u.path))
		}
		problems = append(problems, fmt.Sprintf("line %d: %s", u.line, problem))
		items = append(items, item)
	}
	if slices.ContainsFunc(all, func(u unreadPart) bool { return u.role == "" }) {
		problems = append(problems, "ignore only a part that cannot hide a violation")
	}
	problems[0] = strings.TrimPrefix(problems[0], fmt.Sprintf("line %d: ", all[0].line))
	return ask(all[0].line, strings.Join(items, ","), "%s", strings.Join(problems, "; "))
}

// observeUnread records which of the unknown fields of e, a whole operation or a call, belong to the input of a write.
//
// A flat line has no separate input, and mixes the arguments with fields such as "latency". There a field counts if its
// name suggests a version, or else if it is neither incidental nor an error, and no read has it.
func (b *builder) observeUnread(e *entry, do string, writes bool, fields []unknownField) {
	for _, f := range fields {
		if f.value.empty() || f.value.kind >= kindList && len(f.value.items) == 0 || f.inReturn && writes {
			continue
		}
		f = f.orItsVersion()
		traits := b.fields.traitsOf(f.path)
		isVersion := traits&likeVersion != 0
		part := unreadPart{line: e.line, do: do, path: f.path}
		if isVersion && slices.Contains(repliedWrites, do) {
			part.role = inputVersion
		} else if traits&likeGuard != 0 && slices.Contains(repliedWrites, do) {
			part.role = anyField
		}
		switch {
		case f.value.isZero() && !isVersion && part.role == "": // but 0 may be the condition that the key is new
		case f.inner:
			if writes && b.isInInput(e, f.path) {
				b.addUnread(part)
			}
		case e.input != nil, !isVersion && traits&(incidental|likeError|likeCode) != 0:
		case !writes:
			b.fields.inReads[f.path] = true
		case flagKinds[b.fields.plain(f.path)] == noFlag:
			part.isBeside = !isVersion
			if part.role != "" && !e.isEvent() {
				part.role = anyField
			}
			b.addUnread(part)
		}
	}
}

// isInInput reports whether a path lies in the struct that holds the arguments of e.
func (b *builder) isInInput(e *entry, path string) bool {
	parent := path[:strings.IndexByte(path, '.')+1]
	holds := func(other string) bool {
		return len(other) >= len(parent) && strings.EqualFold(other[:len(parent)], parent)
	}
	return holds(b.inputPrefixOf(e)) || holds(b.inputPrefix) || holds(b.mapping.path("value")) ||
		holds(b.mapping.path("key"))
}

// observeSpare records the arguments of other operations that the write e has, such as the old value beside a put.
func (b *builder) observeSpare(e *entry, do string) {
	if do == "cas" || do == "transfer" || returnsValue(do) {
		return
	}
	from := e.all
	if e.input.is(kindMap) {
		from = e.input
	} else if !slices.ContainsFunc(e.others, func(f unknownField) bool { return isArgument(f.path) }) {
		return
	}
	for _, name := range [...]string{"old", "new", "from", "to", "amount"} {
		v := from.field(name)
		if v.isZero() || name != "old" && v.String() == cmp.Or(from.field("value"), e.value).String() {
			continue
		}
		path := name
		if from == e.input {
			path = b.inputPrefixOf(e) + name
		}
		path = cmp.Or(b.mapping.path(name), path)
		if !b.mapping.ignores(path) {
			b.addUnread(unreadPart{line: e.line, do: do, path: path, keep: itemFor(name, path) + ","})
		}
	}
}

func (b *builder) addUnread(u unreadPart) {
	isListed := slices.ContainsFunc(b.h.Unread, func(other unreadPart) bool { return other.path == u.path })
	if !isListed && len(b.h.Unread) < maxSurveyed {
		hasOtherRole := u.keep != "" || rank("old", plainName(u.path)) >= 0 || b.fields.traitsOf(u.path)&incidental != 0
		u.mayBeVersion = slices.Contains(repliedWrites, u.do) && !hasOtherRole
		b.h.Unread = append(b.h.Unread, u)
	}
}

// settleUnread drops the fields of flat lines that reads have, too. It adds the version of the replies, without which
// almost any condition could hold.
func (b *builder) settleUnread() {
	isShared := func(u unreadPart) bool { return u.isBeside && b.fields.inReads[u.path] }
	b.h.Unread = slices.DeleteFunc(b.h.Unread, isShared)
	if b.replyVersion.line != 0 && b.mapping.path(inputVersion) != "" && b.mapping.path(outputVersion) == "" {
		b.addUnread(b.replyVersion)
	}

	// A refused delete shows that its key is missing, unless it has a condition that nothing has read.
	if !slices.ContainsFunc(b.h.Unread, func(u unreadPart) bool { return u.path != "" }) {
		return
	}
	for i, op := range b.h.Ops {
		if out, _ := op.Output.(*model.Reply); out != nil && out.No {
			b.doubt(&entry{line: b.h.Lines[i]}, requestOf(&op).Do, replyFlag{}, unreadCondition)
		}
	}
}

// hasWrites reports whether v is a transaction that does more than read.
func hasWrites(v *value) bool {
	if isGrouped(v) {
		v = &v.items[1]
	}
	return isTransaction(v) && slices.ContainsFunc(v.items, func(access value) bool {
		return len(access.items) > 0 && operationOf(access.items[0].word()) != "read"
	})
}
