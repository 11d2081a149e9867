package record

import (
	"slices"

	"schism/sim/lazyregexp"
)

// timeSuffix is a pattern for the end of the name of a time, as in call_ns or startedAtUnixNano.
const timeSuffix = `(at|time|ts|timestamp|stamp|tick|step|seq|index|clock|offset)?(unix|mono)?` +
	`(ns|us|ms|nanos?|micros?|millis?|sec|seconds)?$`

// otherNames lists, for each field, patterns for the plain names that programs use instead, the likeliest first. A name
// that often stands for something else, such as "path" or "id", is not among them: the readers ask about such a field.
var otherNames = map[string][]*lazyregexp.Regexp{
	"client": patterns(`^(client|clerk|proc|process|thread|worker|goroutine|actor)(id|idx|index|no|num|name)?$`,
		`^(session(id)?|cid|pid|tid|gid|who)$`),
	"call": patterns(`^t?(call(ed)?|inv|invoked?|invocation)`+timeSuffix,
		`^(t|time)?(start(ed)?|begin|sent|send|issued|req|request)`+timeSuffix, `^t0$`),
	"return": patterns(`^t?(return(ed)?|ret|complete|completed|completion)`+timeSuffix,
		`^(t|time)?(end(ed)?|finish(ed)?|done|stop|recv|received|res|resp|response|reply)`+timeSuffix, `^t1$`),
	"type":  patterns(`^(event|phase|eventtype|eventkind)$`),
	"time":  patterns(`^(t|ts|at|time|timestamp|unix)` + timeSuffix),
	"input": patterns(`^(in|req|request|args|command|cmd|operation|params)$`),
	"op": patterns(`^op(eration)?(type|code|name|kind)?$`,
		`^(kind|method|action|verb|command|cmd|func|function|fn)$`),
	"key":   patterns(`^(k|key(name|id|idx|index)?|(reg|register|obj|object)(id|key)?)$`),
	"value": patterns(`^((input|in|write|written|put|arg)(value|val)|written)$`, `^(value|val|v|arg|data|payload)$`),
	"old": patterns(`^(cas)?(old|expect|expected|from)(value|val)?$`, `^(cas)?(compare|cmp)(value|val)?$`,
		`^prev(ious)?(value|val)?$`),
	"new": patterns(`^(cas)?(new|to|desired|next)(value|val)?$`),
	"output": patterns(`^(output|out|read|result|return|returned|ret|got|observed|resp|response|get)(value|val)$`,
		`^(result|res|response|resp|out|got|observed|returned|ret|read)$`),
	"content": patterns(`^(val|v|data|result|(read|result|output|out|ret)(value|val))$`),
	"outcome": patterns(`^(result|res|state|disposition|(op|result)(status|kind|type))$`),
	"error":   patterns(`^(err(or)?(msg|message|text|str|string)|exception)$`),
}

func patterns(texts ...string) (all []*lazyregexp.Regexp) {
	for _, text := range texts {
		all = append(all, lazyregexp.New(text))
	}
	return all
}

// rank returns the index of the first pattern in otherNames[field] that matches a plain name, or -1.
func rank(field, name string) int {
	return slices.IndexFunc(otherNames[field], func(p *lazyregexp.Regexp) bool { return p.MatchString(name) })
}

// The words that programs use for the two halves of an operation.
var (
	callWord   = lazyregexp.New(`^(event)?(invoke|invocation|inv|call|begin|start|request|req)(event)?$`)
	returnWord = lazyregexp.New(`^(event)?(return|ret|end|finish|complete|completion|response|resp|reply)(event)?$`)
)

func isCallWord(word string) bool   { return callWord.MatchString(plainName(word)) }
func isReturnWord(word string) bool { return returnWord.MatchString(plainName(word)) }
