package model

import (
	"maps"
	"strconv"

	"schism/checker"
)

// Counter returns the specification of counters with the operations "read" and "add". Request.Value is the number that
// is added, 1 if it is "". If the reply to "add" has a Value, that is the new number.
func Counter() *checker.Spec[int64, Request, Reply] {
	return withDirect(&checker.Spec[int64, Request, Reply]{
		Init:     func() int64 { return 0 },
		Step:     stepCounter,
		Key:      keyOf,
		ReadOnly: isRead,
		Describe: Describe,
	}, counterModel, counterCheck)
}

// stepCounter is the Step of Counter.
func stepCounter(n int64, in *Request, out *Reply) (next int64, allowed bool) {
	if in.Do == "add" {
		n += number(in.Value, 1)
		return n, out == nil || !out.No && (out.Value == "" || isNumber(out.Value, n))
	}
	return n, out == nil || isNumber(out.Value, n)
}

// number returns the number that text is, and usual if text is "".
func number(text string, usual int64) int64 {
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	return usual
}

// isNumber reports whether text is the number n. No value counts as 0.
func isNumber(text string, n int64) bool {
	got, err := strconv.ParseInt(text, 10, 64)
	return got == n && (err == nil || text == "")
}

// Bank returns the specification of accounts with the operations "transfer" and "read". A transfer is refused with the
// reply No exactly if Request.From has not enough money. "read" returns all accounts with their balances in turn;
// accounts without money may be left out. initial has the balances at first.
func Bank(initial map[string]string) *checker.Spec[map[string]string, Request, Reply] {
	return withDirect(&checker.Spec[map[string]string, Request, Reply]{
		Init:          func() map[string]string { return initial },
		Step:          stepBank,
		Equal:         maps.Equal[map[string]string, map[string]string],
		Hash:          hashOfTable,
		ReadOnly:      isRead,
		Describe:      Describe,
		DescribeState: tableText,
	}, bankModel, bankCheck)
}

// stepBank is the Step of Bank.
func stepBank(accounts map[string]string, in *Request, out *Reply) (next map[string]string, allowed bool) {
	if in.Do == "read" {
		return accounts, out == nil || sameBalances(accounts, out.Values)
	}
	amount := number(in.Value, 0)
	from := number(accounts[in.From], 0)
	refused := from < amount
	if refused || out != nil && out.No {
		return accounts, out == nil || out.No == refused
	}
	next = maps.Clone(accounts)
	next[in.From] = strconv.FormatInt(from-amount, 10)
	next[in.To] = strconv.FormatInt(number(next[in.To], 0)+amount, 10)
	return next, true
}

// sameBalances reports whether the balances that were read are those of the accounts.
func sameBalances(accounts map[string]string, read []string) bool {
	seen := make(map[string]string, len(read)/2)
	for i := 0; i+1 < len(read); i += 2 {
		if _, twice := seen[read[i]]; twice || !isNumber(read[i+1], number(accounts[read[i]], 0)) {
			return false
		}
		seen[read[i]] = ""
	}
	for account, balance := range accounts { // order: every account must hold
		if _, listed := seen[account]; !listed && number(balance, 0) != 0 {
			return false
		}
	}
	return true
}

// Lock is the state of a lock.
type Lock struct {
	// Holder is the client that holds the lock, "" if it is free.
	Holder string
	// Token is the highest token so far.
	Token int64
	// fenced is set once a token has been issued.
	fenced bool
}

// String returns the state in a few words.
func (l Lock) String() string {
	if l.Holder == "" {
		return "free"
	}
	return "held by " + l.Holder
}

// Mutex returns the specification of locks with the operations "acquire" and "release", in which Request.Client is the
// client. An "acquire" with the reply No found the lock held, and a "release" with the reply No was not from the
// holder. If the reply to "acquire" is an integer, that is a fencing token, which must be higher than all before.
func Mutex() *checker.Spec[Lock, Request, Reply] {
	return &checker.Spec[Lock, Request, Reply]{
		Init:     func() Lock { return Lock{} },
		Step:     stepMutex,
		Key:      keyOf,
		Describe: Describe,
	}
}

// stepMutex is the Step of Mutex.
func stepMutex(l Lock, in *Request, out *Reply) (next Lock, allowed bool) {
	next = l
	if in.Do == "release" {
		holds := l.Holder == in.Client
		if holds {
			next.Holder = ""
		}
		return next, out == nil || out.No != holds
	}
	free := l.Holder == ""
	if out != nil && out.No == free {
		return l, false
	}
	if !free {
		return l, true
	}
	next.Holder = in.Client
	if out == nil {
		return next, true
	}
	if token, err := strconv.ParseInt(out.Value, 10, 64); err == nil {
		next.Token, next.fenced = token, true
		return next, token > l.Token || !l.fenced && l.Token == 0
	}
	return next, true
}
