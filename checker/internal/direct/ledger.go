package direct

import (
	"cmp"
	"errors"
	"math/big"
	"slices"
	"strconv"

	"schism/checker/internal/literal"
	"schism/checker/internal/subkind"
	"schism/sim"
)

// Counter returns the check that a counter is linearizable.
func Counter(initial int64) Check {
	return func(p *part) finding {
		l := counterLedger(p, initial)
		return p.firstOf(l.integers, l.bounds, l.monotonic, walking(l.reset, shortPart))
	}
}

// Bank returns the check that a bank is linearizable.
func Bank(initial []literal.Account) Check {
	return func(p *part) finding {
		return p.firstOf(accountLists, func(p *part) finding {
			l := bankLedger(p, initial)
			solving := func() object { l.reset(); return solvingLedger{l} }
			return p.firstOf(l.integers, totals(Total(initial), l.negative), l.bounds, walking(l.reset, shortPart),
				walking(solving, shortPart))
		})
	}
}

// accountLists refutes reads that do not list different accounts, each with a balance.
func accountLists(p *part) finding {
	reader := make(map[string]*op)
	for _, o := range filter(p.ops, (*op).isRead) {
		for pair := range slices.Chunk(o.out.Values, 2) {
			switch {
			case len(pair) < 2:
				return violation([]*op{o}, "it shows the account %.40s without a balance", pair[0]).
					of(subkind.Malformed)
			case reader[pair[0]] == o:
				return violation([]*op{o}, "it shows the account %.40s twice", pair[0]).of(subkind.Malformed)
			}
			reader[pair[0]] = o
		}
	}
	return finding{}
}

// Total returns the sum of the balances.
func Total(accounts []literal.Account) *big.Int {
	sum := new(big.Int)
	for _, a := range accounts {
		sum.Add(sum, big.NewInt(a.Balance))
	}
	return sum
}

// ErrOverflow is the error for a history for which Overflows is true.
var ErrOverflow = errors.New("the amounts add up to more than 63 bits; test with smaller ones")

// Overflows reports whether a sum of initial and of some amounts in a history may exceed 63 bits. The checks of
// counters and banks require that none does.
func Overflows(initial *big.Int, history []Op) bool {
	sum, amount := new(big.Int).Abs(initial), new(big.Int)
	for i := range history {
		if in := &history[i].In; in.Do != "read" && history[i].Outcome != sim.Failed {
			sum.Add(sum, amount.Abs(amount.SetInt64(amountOf(in))))
		}
	}
	return !sum.IsInt64()
}

// amountOf returns the amount of an add or a transfer.
func amountOf(in *Request) int64 {
	amount, _ := strconv.ParseInt(cmp.Or(in.Value, "1"), 10, 64) // model.Model.Check has accepted it
	return amount
}

// ledger is the object of a bank, or of a counter, which is one account that is paid from outside.
type ledger struct {
	// names holds the subject of a sentence about each account.
	names             []string
	initial, balances []int64
	// postings holds the numbers of each operation, by id.
	postings []posting
	// negative is set if an amount is negative, and grows if no balance ever falls.
	negative, grows bool
	// malformed is the violation of the first reply that no state allows.
	malformed finding
}

// posting is an operation on a ledger.
type posting struct {
	from, to int
	amount   int64
	// seen holds the balances that the reply shows after the operation, or is nil.
	seen []int64
}

// outside is the source of the amounts that are added to a counter.
const outside = -1

func counterLedger(p *part, initial int64) *ledger {
	l := &ledger{names: []string{"the counter"}, initial: []int64{initial}, postings: make([]posting, len(p.ops))}
	for id, o := range p.ops {
		post := &l.postings[id]
		if post.from = outside; !o.isRead() {
			post.amount = amountOf(o.in)
		}
		if o.isRead() || o.out != nil && o.out.Value != "" {
			post.seen = []int64{l.parse(o, o.out.Value)}
		}
		l.negative = l.negative || post.amount < 0
	}
	l.grows = !l.negative
	return l
}

func bankLedger(p *part, initial []literal.Account) *ledger {
	l := &ledger{postings: make([]posting, len(p.ops))}
	places := make(map[string]int)
	account := func(name string, balance int64) int {
		if _, known := places[name]; !known {
			places[name] = len(l.names)
			l.names, l.initial = append(l.names, "account "+name), append(l.initial, balance)
		}
		return places[name]
	}
	for _, a := range initial {
		account(a.Name, a.Balance)
	}
	for id, o := range p.ops {
		if !o.isRead() {
			l.postings[id] = posting{from: account(o.in.From, 0), to: account(o.in.To, 0), amount: amountOf(o.in)}
			l.negative = l.negative || l.postings[id].amount < 0
			continue
		}
		for pair := range slices.Chunk(o.out.Values, 2) {
			account(pair[0], 0)
		}
	}
	for _, o := range filter(p.ops, (*op).isRead) {
		seen := make([]int64, len(l.names))
		for pair := range slices.Chunk(o.out.Values, 2) {
			seen[places[pair[0]]] = l.parse(o, pair[1])
		}
		l.postings[o.id] = posting{from: outside, seen: seen}
	}
	return l
}

// parse returns a number in the reply to o.
func (l *ledger) parse(o *op, text string) int64 {
	n, err := strconv.ParseInt(cmp.Or(text, "0"), 10, 64)
	if err != nil && l.malformed.core == nil {
		l.malformed = violation([]*op{o}, "no sum of the amounts is %.40s", text).of(subkind.Malformed)
	}
	return n
}

// integers refutes replies with numbers that are no 64-bit integers.
func (l *ledger) integers(*part) finding { return l.malformed }

// reset returns l in its initial state.
func (l *ledger) reset() object {
	l.balances = slices.Clone(l.initial)
	return l
}

// changes calls visit with each change that o makes to a balance.
func (l *ledger) changes(o *op, visit func(account int, delta int64)) {
	post := &l.postings[o.id]
	if post.amount == 0 || o.refused() {
		return
	}
	if visit(post.to, post.amount); post.from != outside {
		visit(post.from, -post.amount)
	}
}

func (l *ledger) apply(o *op) bool {
	post := &l.postings[o.id]
	if short := post.from != outside && l.balances[post.from] < post.amount; short != o.refused() {
		return false
	}
	l.changes(o, func(account int, delta int64) { l.balances[account] += delta })
	if post.seen != nil && !slices.Equal(post.seen, l.balances) {
		l.undo(o)
		return false
	}
	return true
}

func (l *ledger) undo(o *op) {
	l.changes(o, func(account int, delta int64) { l.balances[account] -= delta })
}

func (l *ledger) hash() (d sim.Digest) {
	for _, balance := range l.balances {
		d = d.Mix(uint64(balance))
	}
	return d
}

func (l *ledger) missed(o *op) bool {
	post := &l.postings[o.id]
	return l.grows && post.seen != nil && l.balances[0]+post.amount > post.seen[0]
}

func (l *ledger) helps(lost, _ *op) bool { return l.postings[lost.id].amount != 0 }
