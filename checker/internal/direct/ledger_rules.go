package direct

import (
	"math/big"
	"slices"

	"schism/checker/internal/subkind"
)

// flow holds the sums of the positive and of the negative changes of a balance.
type flow struct{ in, out int64 }

func (f *flow) add(delta int64) { f.in, f.out = f.in+max(delta, 0), f.out+min(delta, 0) }

// bounds refutes a reply whose balance is out of reach. It must include the changes that returned before its call, and
// may include those that were called before its return.
func (l *ledger) bounds(p *part) finding {
	called, returned := make([]flow, len(l.names)), make([]flow, len(l.names))
	certain := make(map[int][]flow) // returned, as it was at the call of each open operation
	return p.sweep(func(o *op) {
		l.changes(o, func(account int, delta int64) { called[account].add(delta) })
		if l.postings[o.id].seen != nil {
			certain[o.id] = slices.Clone(returned)
		}
	}, func(o *op) finding {
		l.changes(o, func(account int, delta int64) { returned[account].add(delta) })
		for account, sure := range certain[o.id] {
			low := l.initial[account] + sure.in + called[account].out
			high := l.initial[account] + sure.out + called[account].in
			switch seen := l.postings[o.id].seen[account]; {
			case seen < low:
				return violation([]*op{o}, "%.50s was at least %d", l.names[account], low)
			case seen > high:
				return violation([]*op{o}, "%.50s was at most %d", l.names[account], high)
			}
		}
		delete(certain, o.id)
		return finding{}
	})
}

// monotonic refutes a reply of a growing counter that is below an earlier reply plus the adds between the two.
func (l *ledger) monotonic(p *part) finding {
	if !l.grows {
		return finding{}
	}
	type floor struct {
		reply *op
		value int64
	}
	var now floor
	atCall := make([]floor, len(p.ops))
	return p.sweep(func(o *op) { atCall[o.id] = now }, func(o *op) finding {
		post, then := &l.postings[o.id], atCall[o.id]
		if now.reply != nil && o.call > now.reply.ret {
			now.value += post.amount
		}
		switch {
		case post.seen == nil:
		case then.reply != nil && post.seen[0] < then.value+post.amount:
			return violation([]*op{o, then.reply},
				"the counter was at least %d before it was called, and no add is negative",
				then.value)
		case now.reply == nil || post.seen[0] > now.value:
			now = floor{o, post.seen[0]}
		}
		return finding{}
	})
}

// totals returns the check that refutes a read of a bank with another sum than total, or with a negative balance
// unless overdraft is set. If total is nil, the first read gives it.
func totals(total *big.Int, overdraft bool) Check {
	return func(p *part) finding {
		var first *op
		want, balance, readers := total, new(big.Int), make(map[string]*op)
		for _, o := range filter(p.ops, (*op).isRead) {
			sum := new(big.Int)
			for pair := range slices.Chunk(o.out.Values, 2) {
				if _, ok := balance.SetString(pair[1], 10); !ok || balance.Sign() < 0 && !overdraft {
					return violation([]*op{o}, "account %.40s has the balance %.40s", pair[0], pair[1]).
						of(subkind.Malformed)
				}
				if readers[pair[0]] == o {
					return violation([]*op{o}, "it shows account %.40s twice", pair[0]).of(subkind.Malformed)
				}
				readers[pair[0]] = o
				sum.Add(sum, balance)
			}
			if want == nil {
				want, first = sum, o
			}
			if sum.Cmp(want) != 0 {
				return violation([]*op{o, first}, "its total is %s, not %s", sum.String(), want.String()).
					of(subkind.Total)
			}
		}
		return finding{}
	}
}
