package decode

import (
	"errors"
	"strings"

	"schism/scenarios/programs/internal/resp"
)

// redis is the protocol of Redis.
type redis struct {
	conn *Conn
	open queue
}

// Next implements [Format].
func (p *redis) Next(from Side, data []byte) (int, []*Message, error) {
	if from == Dialer && data[0] != byte(resp.Array) || from == Listener && p.open == nil {
		return 0, nil, errFormat
	}
	v, rest, err := resp.Parse(data)
	if errors.Is(err, resp.ErrIncomplete) {
		return 0, nil, ErrShort
	} else if err != nil {
		return 0, nil, errFormat
	}
	var m *Message
	if from == Dialer && len(v.Items) > 0 {
		m = p.conn.message(from, strings.ToUpper(v.Items[0].Text), nil)
		for _, word := range v.Items[1:] {
			if m.Texts = append(m.Texts, word.Text); len(m.Fields) <= 4*maxFields {
				m.Fields += " " + quote(word.Text)
			}
		}
		m.Fields = shorten(strings.TrimSpace(m.Fields), maxFields)
		p.open.push(m)
	} else {
		m = p.conn.message(from, "", redisValue(v))
		m.Request = p.open.pop()
	}
	return len(data) - len(rest), []*Message{m}, nil
}

func redisValue(v resp.Value) value {
	switch {
	case v.Null:
		return number("nil")
	case v.Kind == resp.Error:
		return record{{"error", v.Text}}
	case v.Kind == resp.Integer && isText(v.Text):
		return number(shorten(v.Text, maxString))
	case v.Kind != resp.Array:
		return v.Text
	}
	elements := list{}
	for _, item := range v.Items {
		elements = append(elements, redisValue(item))
	}
	return elements
}
