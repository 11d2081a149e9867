package literal

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// State holds the initial values of registers.
type State struct {
	// Default is the value of the registers that are not in Keys; "" is no value.
	Default string
	Keys    map[string]string
}

// Of returns the initial value of a register.
func (s State) Of(key string) string {
	if value, ok := s.Keys[key]; ok {
		return value
	}
	return s.Default
}

// Value returns a value as a history holds it: nil and null are no value, and quotes and a keyword's colon are removed.
func Value(text string) string {
	if text == "nil" || text == "null" {
		return ""
	}
	if plain, err := strconv.Unquote(text); err == nil {
		return plain
	}
	return strings.TrimPrefix(text, ":")
}

// ParseState parses one value for all registers, or values by key, separated by spaces or commas: "x=1 y=2".
func ParseState(text string) (State, error) {
	if !strings.Contains(text, "=") || strings.HasPrefix(text, `"`) {
		return State{Default: Value(text)}, nil
	}
	s := State{Keys: make(map[string]string)}
	for _, part := range strings.Fields(strings.ReplaceAll(text, ",", " ")) {
		key, value, ok := strings.Cut(part, "=")
		if !ok || key == "" {
			return s, fmt.Errorf(`want one value, or values by key such as "x=1 y=2", not %.40q`, part)
		}
		s.Keys[Value(key)] = Value(value)
	}
	return s, nil
}

// ParseCount parses the initial value of a counter; "" is 0.
func ParseCount(text string) (int64, error) {
	n, err := strconv.ParseInt(cmp.Or(Value(text), "0"), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("want an integer, not %.40q", text)
	}
	return n, nil
}

// Account is a bank account.
type Account struct {
	Name    string
	Balance int64
}

// ParseBalances parses a text such as "a=10 b=20", and returns the accounts sorted by name.
func ParseBalances(text string) ([]Account, error) {
	s, err := ParseState(text)
	ok := err == nil && s.Default == ""
	var accounts []Account
	for _, name := range slices.Sorted(maps.Keys(s.Keys)) {
		balance, err := strconv.ParseInt(s.Keys[name], 10, 64)
		ok = ok && err == nil && balance >= 0
		accounts = append(accounts, Account{name, balance})
	}
	if !ok {
		return nil, fmt.Errorf(`want balances such as "a=10 b=20", not %.40q`, text)
	}
	return accounts, nil
}
