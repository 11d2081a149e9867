package decode

import (
	"errors"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/resp"
)

// redis is the protocol of Redis, in version 2 or 3.
type redis struct {
	conn *Conn
	queue
	// started is set once a command has shown that this is the format.
	started bool
}

// irregularCommands lists the commands after which a server no longer sends exactly one reply to each command. For
// example, "SUBSCRIBE a b" has two confirmations, and "CLIENT REPLY SKIP" has none. In version 2, a published message
// also looks like a reply.
var irregularCommands = []string{
	"SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "UNSUBSCRIBE", "PUNSUBSCRIBE", "SUNSUBSCRIBE",
	"MONITOR", "CLIENT REPLY", "SCRIPT DEBUG", "SYNC", "PSYNC", "REPLCONF",
}

// Next implements [Format].
func (p *redis) Next(from Side, data []byte) (int, []*Message, error) {
	if from == Dialer && data[0] != byte(resp.Array) || from == Listener && !p.started {
		return 0, nil, errFormat
	}
	v, rest, err := resp.ParseVersion3(data)
	if errors.Is(err, resp.ErrIncomplete) {
		return 0, nil, ErrShort
	} else if err != nil {
		return 0, nil, errFormat
	}
	size := len(data) - len(rest)
	var m *Message
	switch {
	case from == Dialer && len(v.Items) == 0: // a server ignores an empty command
		return size, nil, nil
	case from == Dialer:
		m = p.command(v.Items)
	case v.Kind == resp.Push:
		m = p.conn.message(from, "push", redisValue(v))
	default:
		m = p.conn.message(from, "", redisValue(v))
		m.Request = p.pop(from)
	}
	return size, []*Message{m}, nil
}

// command returns the message for a command, and remembers it for its reply.
func (p *redis) command(words []resp.Value) *Message {
	name := strings.ToUpper(words[0].Text)
	m := p.conn.message(Dialer, name, nil)
	for _, word := range words[1:] {
		m.Texts = append(m.Texts, word.Text)
		if len(m.Fields) <= 4*maxFields {
			m.Fields += " " + quote(word.Text)
		}
	}
	m.Fields = shorten(strings.TrimSpace(m.Fields), maxFields)
	if slices.Contains(irregularCommands, name) ||
		len(words) > 1 && slices.Contains(irregularCommands, name+" "+strings.ToUpper(words[1].Text)) {
		p.stopPairing()
	}
	p.started = true
	p.push(Dialer, m)
	return m
}

func redisValue(v resp.Value) value {
	if v.Null {
		return number("nil")
	}
	switch v.Kind {
	case resp.Error, resp.BulkError:
		return record{{"error", v.Text}}
	case resp.Boolean:
		return v.Text == "t"
	case resp.Integer, resp.Double, resp.BigNumber:
		if isText(v.Text) {
			return number(shorten(v.Text, maxString))
		}
	case resp.Array, resp.Set, resp.Push:
		elements := list{}
		for _, item := range v.Items {
			elements = append(elements, redisValue(item))
		}
		return elements
	case resp.Map:
		pairs := dictionary{}
		for pair := range slices.Chunk(v.Items, 2) {
			pairs = append(pairs, field{keyName(redisValue(pair[0])), redisValue(pair[1])})
		}
		return pairs
	}
	return v.Text
}
