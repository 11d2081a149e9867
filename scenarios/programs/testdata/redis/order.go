package main

import (
	"cmp"
	"slices"
)

// This file gives the elements of small hashes and sets the order that they have in Redis. miniredis sorts them as text.

// maxOrderedFields is the size up to which Redis keeps the fields of a hash in the order of their creation.
const maxOrderedFields = 128

// writeHash runs a command that may add fields to a hash, and notes their order.
func (s *session) writeHash(request []string) value {
	k := s.key(request[1])
	if size := s.call("HLEN", k.name); size.isError() || size.number() > maxOrderedFields {
		delete(s.fieldOrders, k)
		return s.call(request...)
	}

	order := s.readHash([]string{"HKEYS", k.name}).texts()
	for i := 2; i < len(request); i += 2 {
		if !slices.Contains(order, request[i]) {
			order = append(order, request[i])
		}
	}
	s.fieldOrders[k] = order
	return s.call(request...)
}

// readHash runs HGETALL, HKEYS or HVALS.
func (s *session) readHash(request []string) value {
	hash := s.call("HGETALL", request[1])
	if hash.isError() {
		return hash
	}

	order := s.fieldOrders[s.key(request[1])]
	pairs := slices.SortedStableFunc(slices.Chunk(hash.elements, 2), func(a, b []value) int {
		return slices.Index(order, a[0].text) - slices.Index(order, b[0].text)
	})
	if request[0] == "HGETALL" {
		hash.elements = slices.Concat(pairs...)
		return hash
	}

	column := array()
	for _, pair := range pairs {
		column.elements = append(column.elements, pair[indexOf([]string{"HKEYS", "HVALS"}, request[0])])
	}
	return column
}

// byNumber sorts the members of a set if all of them are integers.
func byNumber(set value) value {
	isText := func(member value) bool {
		_, isInteger := parseInteger(member.text)
		return !isInteger
	}
	if !slices.ContainsFunc(set.elements, isText) {
		slices.SortFunc(set.elements, func(a, b value) int { return cmp.Compare(a.number(), b.number()) })
	}
	return set
}
