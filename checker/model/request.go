// Package model has ready specifications of the objects that are tested most: registers, key-value stores, locks,
// queues, sets, counters, logs and accounts. A hosted system whose clients send a [Request] and get a [Reply] is judged
// by one line:
//
//	scenarios.ServiceOf[model.Request, model.Reply]{
//		Op:    ...,
//		Parse: model.ParseRequest,
//		Judge: scenarios.Linearizable(model.CASRegister()),
//	}
//
// Each specification has its keys, hashes and conditions for a short search set. Most histories of [Queue], [Set],
// [Counter], [Log] and [Bank] need no search at all, unless the program replaces their Step. The command schism check
// judges files by the same specifications; [Find] returns them by name.
//
// The package does not read files, and it has no model of stale reads or of leases that expire.
package model

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"schism/sim/printable"
)

// Request is the input of an operation. It prints as "cas x 1 2", or "cas 1 2" without a key.
type Request struct {
	// Do is the name of the operation, such as "read". The comment of each specification lists its operations.
	Do string
	// Key names the object among several of the same kind; "" is a name like any other.
	Key string
	// Value is the value that is written, added or removed. Old is the value that "cas" replaces.
	Value, Old string
	// Client is the client that acquires or releases a lock.
	Client string
	// From and To are the accounts of a transfer.
	From, To string
	// Txn has the reads and writes of a transaction, in order.
	Txn []Access
	// Etcd is the request of an operation "etcd", which ParseRequest does not read.
	Etcd *EtcdRequest
	// Appends is set if the writes in Txn append to lists: "txn read x append y 1".
	Appends bool
	// Server is set in a final read only. It names the server that is asked after all other operations have ended,
	// and prints as "read x at n2". A server answers such a read like any other.
	Server string
}

// Access is a read or a write in a transaction.
type Access struct {
	Write bool
	// Key names the register. Value is the written value; a read has it in the [Reply] only.
	Key, Value string
}

// Reply is the answer to a [Request].
type Reply struct {
	// No is set if the operation was refused and changed nothing: a compare-and-set found another value, a lock was
	// held, an account had not enough money, an added element was present, or a removed one was absent.
	No bool
	// Value is the value that was read, removed or seen; "" stands for no value.
	Value string
	// Values has the elements that were read from a set or a log, or the accounts and balances in turn. For a
	// transaction it has one value for each access, which is ignored for writes. The value of a list is its elements,
	// separated by spaces.
	Values []string
	// Etcd is the reply to an operation "etcd".
	Etcd *EtcdReply
}

// synonyms has other names of the operations.
var synonyms = map[string]string{
	"get": "read", "r": "read", "put": "write", "w": "write", "set": "write", "compare-and-set": "cas",
	"compare-and-swap": "cas", "del": "delete", "lock": "acquire", "unlock": "release", "inc": "add",
	"increment": "add", "push": "enqueue", "offer": "enqueue", "pop": "dequeue", "poll": "dequeue",
	"incr": "add", "broadcast": "add",
}

// Operation returns the name of an operation as [Request].Do has it. For instance, "get" and "r" are "read".
func Operation(name string) string {
	name = strings.ToLower(name)
	if usual := synonyms[name]; usual != "" {
		return usual
	}
	return name
}

// String returns the request as [ParseRequest] reads it.
func (r Request) String() string {
	if r.Etcd != nil {
		return r.Etcd.String()
	}
	if server := r.Server; server != "" {
		r.Server = ""
		return r.String() + " at " + word(server)
	}
	words := []string{r.Do}
	if r.Do == "txn" {
		for _, a := range r.Txn {
			if a.Write && r.Appends {
				words = append(words, "append", word(a.Key), word(a.Value))
			} else if a.Write {
				words = append(words, "write", word(a.Key), word(a.Value))
			} else {
				words = append(words, "read", word(a.Key))
			}
		}
		return strings.Join(words, " ")
	}
	if r.Key != "" {
		words = append(words, word(r.Key))
	}
	for _, name := range signatures[r.Do].Arguments {
		words = append(words, word(*r.argument(name)))
	}
	return strings.Join(words, " ")
}

// word returns a value as it stands in a text: in quotes if it would not be read as one word.
func word(value string) string { return printable.Word(value) }

// listText returns values in brackets, such as [1.2 "a b"].
func listText(values []string) string {
	words := make([]string, len(values))
	for i, value := range values {
		words[i] = word(value)
	}
	return "[" + strings.Join(words, " ") + "]"
}

// ParseRequest reads a request such as "read", "write x 5", "cas x 5 6" or "txn read x write y 1". A value with spaces
// stands in quotes.
func ParseRequest(text string) (Request, error) {
	words, err := split(text)
	if err != nil {
		return Request{}, err
	}
	if len(words) == 0 {
		return Request{}, errors.New("want an operation such as \"write x 5\"")
	}
	r := Request{Do: Operation(words[0])}
	words = words[1:]
	if r.Do == "txn" {
		if err = r.setAccesses(words); err != nil && endsWithServer(words) {
			r = Request{Do: r.Do, Server: words[len(words)-1]}
			err = r.setAccesses(words[:len(words)-2])
		}
		return r, err
	}
	if (r.Do == "read" || r.Do == "dequeue") && endsWithServer(words) {
		r.Server = words[len(words)-1]
		words = words[:len(words)-2]
	}
	signature, known := signatures[r.Do]
	if !known {
		return r, fmt.Errorf("unknown operation %.40q", r.Do)
	}
	count := len(signature.Arguments)
	if len(words) == count+1 {
		r.Key = words[0]
		words = words[1:]
	}
	if len(words) != count {
		return r, fmt.Errorf("%s takes %s, after a key if there is one, not %s", r.Do, printable.Count(count, "value"),
			printable.Count(len(words), "word"))
	}
	for i, name := range signature.Arguments {
		*r.argument(name) = words[i]
	}
	return r, nil
}

// endsWithServer reports whether words end as those of a final read do.
func endsWithServer(words []string) bool {
	return len(words) >= 2 && words[len(words)-2] == "at" && words[len(words)-1] != ""
}

// setAccesses reads the words of a transaction.
func (r *Request) setAccesses(words []string) error {
	writes := ""
	for len(words) > 0 {
		switch do := Operation(words[0]); {
		case do == "read" && len(words) > 1:
			r.Txn = append(r.Txn, Access{Key: words[1]})
			words = words[2:]
		case (do == "write" || do == "append") && len(words) > 2 && (writes == "" || writes == do):
			r.Txn = append(r.Txn, Access{Write: true, Key: words[1], Value: words[2]})
			words = words[3:]
			writes = do
			r.Appends = do == "append"
		default:
			return fmt.Errorf(`want "read KEY" or "%s KEY VALUE" in a transaction, not %.40q`, cmp.Or(writes, "write"),
				words[0])
		}
	}
	return nil
}

// blank reports whether r stands between words.
func blank(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }

// split returns the words of text, without the quotes.
func split(text string) (words []string, err error) {
	for text = strings.TrimFunc(text, blank); text != ""; text = strings.TrimFunc(text, blank) {
		if text[0] != '"' {
			end := strings.IndexFunc(text, blank)
			if end < 0 {
				end = len(text)
			}
			words = append(words, text[:end])
			text = text[end:]
			continue
		}
		quoted, err := strconv.QuotedPrefix(text)
		if err != nil {
			return nil, fmt.Errorf("a quotation mark is missing in %.40q", text)
		}
		value, err := strconv.Unquote(quoted)
		if err != nil {
			return nil, fmt.Errorf("a wrong value: %.40q", quoted)
		}
		words = append(words, value)
		text = text[len(quoted):]
	}
	return words, nil
}

// Describe returns an operation and its reply in a few words. out is nil if there was no reply.
func Describe(in *Request, out *Reply) string {
	text := in.String()
	if group := groupOf(in); group != "" {
		text = "in " + word(group) + ": " + text
	}
	return text + " -> " + DescribeReply(in, out)
}

// DescribeReply returns the part of [Describe] that follows the arrow.
func DescribeReply(in *Request, out *Reply) string {
	switch {
	case out == nil:
		return "?"
	case out.Etcd != nil:
		return out.Etcd.String()
	case len(out.Values) > 0 && in.Do != "read": // the values of a transaction, for example, may be lists, or empty
		return "[" + printable.Line(strings.Join(out.Values, " ")) + "]"
	case len(out.Values) > 0:
		return listText(out.Values)
	case out.No && out.Value != "":
		return "no, " + word(out.Value)
	case out.No:
		return "no"
	case strings.IndexAny(out.Value, "[{#") == 0: // a collection from a file
		return printable.Line(printable.Text(out.Value))
	case out.Value == "nothing": // the bare word stands for no value
		return strconv.Quote(out.Value)
	case out.Value != "":
		return word(out.Value)
	case slices.Contains([]string{"read", "dequeue"}, in.Do):
		return "nothing"
	}
	return "ok"
}
