// Package objects implements the models of package services in memory, for the servers that test those services. It
// shares no code with the specifications that judge them.
package objects

import (
	"slices"
	"strconv"
	"strings"

	"schism/checker/model"
)

// Store holds the objects of one model.
type Store struct {
	model   string
	values  map[string]string
	lists   map[string][]string
	numbers map[string]int
}

// New returns a store in the initial state of a model.
func New(model string) *Store {
	s := &Store{model, map[string]string{}, map[string][]string{}, map[string]int{}}
	if model == "bank" {
		s.numbers = map[string]int{"a": 100, "b": 100, "c": 100, "d": 100}
	}
	return s
}

// Apply carries out a request.
func (s *Store) Apply(r model.Request) model.Reply {
	switch s.model {
	case "kv", "mutex":
		return s.applyToValue(r)
	case "counter", "bank":
		return s.applyToNumber(r)
	}
	return s.applyToList(r)
}

func (s *Store) applyToValue(r model.Request) model.Reply {
	value := s.values[r.Key]
	switch {
	case r.Do == "read":
		return model.Reply{Value: value}
	case r.Do == "cas" && value != r.Old, r.Do == "acquire" && value != "", r.Do == "release" && value != r.Client:
		return model.Reply{No: true}
	case r.Do == "append":
		s.values[r.Key] += r.Value
	case r.Do == "acquire":
		s.values[r.Key] = r.Client
	default:
		s.values[r.Key] = r.Value
	}
	return model.Reply{}
}

func (s *Store) applyToNumber(r model.Request) (out model.Reply) {
	amount, _ := strconv.Atoi(r.Value)
	switch {
	case s.model == "counter":
		s.numbers[r.Key] += amount
		out.Value = strconv.Itoa(s.numbers[r.Key])
	case r.Do == "read":
		for _, account := range []string{"a", "b", "c", "d"} {
			out.Values = append(out.Values, account, strconv.Itoa(s.numbers[account]))
		}
	case s.numbers[r.From] < amount:
		out.No = true
	default:
		s.numbers[r.From] -= amount
		s.numbers[r.To] += amount
	}
	return out
}

func (s *Store) applyToList(r model.Request) (out model.Reply) {
	switch list := s.lists[r.Key]; {
	case r.Do == "txn":
		for _, a := range r.Txn {
			if out.Values = append(out.Values, ""); a.Write {
				s.lists[a.Key] = append(s.lists[a.Key], a.Value)
			} else {
				out.Values[len(out.Values)-1] = strings.Join(s.lists[a.Key], " ")
			}
		}
	case r.Do == "read":
		out.Values = slices.Clone(list)
	case r.Do != "dequeue":
		s.lists[r.Key] = append(list, r.Value)
	case len(list) > 0:
		out.Value, s.lists[r.Key] = list[0], list[1:]
	}
	return out
}
