package direct

import (
	"slices"
	"strconv"
	"strings"

	"schism/checker/internal/subkind"
)

// The checks in this file judge final reads: those that are marked with Request.Server. Package model leaves the mark
// only on the last answer of each server.

// Contents describes how the reads of a model show its updates.
type Contents uint8

// The kinds of contents.
const (
	// LastValue is that of registers.
	LastValue Contents = iota
	// Elements are those of a set, and Sequence those of a log.
	Elements
	Sequence
	// Sum is the number of a counter, and Balances are the accounts of a bank.
	Sum
	Balances
)

// Convergent returns the check that reads show only written values, and that the final reads are equal.
func Convergent(c Contents, initial func(key string) string) Check {
	return func(p *part) finding {
		return p.firstOf(c.written(initial), c.equal, func(*part) finding { return valid }).orUnread(p)
	}
}

// Eventual is [Convergent] with the check that no acknowledged update is lost. Any update of a register may win over
// the others, as it does if the clocks of the servers decide.
func Eventual(c Contents, initial func(key string) string) Check {
	return func(p *part) finding {
		return p.firstOf(c.written(initial), c.equal, func(p *part) finding {
			return c.kept(p, initial(p.ops[0].in.Key))
		}).orUnread(p)
	}
}

// isFinal reports whether o is a final read.
func (o *op) isFinal() bool { return o.in.Server != "" && o.isRead() }

// changed reports whether o is an acknowledged update.
func (o *op) changed() bool { return !o.isRead() && o.out != nil && !o.out.No }

// orUnread returns f, unless f is valid although p has updates and no final read.
func (f finding) orUnread(p *part) finding {
	if f.verdict == valid.verdict && slices.ContainsFunc(p.ops, func(o *op) bool { return !o.isRead() }) &&
		!slices.ContainsFunc(p.ops, (*op).isFinal) {
		return finding{reason: "no server has both answered the last final read of " + objectName(p.ops[0].in.Key) +
			" and kept answering to the end"}
	}
	return f
}

func objectName(key string) string {
	if key == "" {
		return "the object"
	}
	return "the key " + key
}

// written returns the check that each read shows only values whose updates were called before it returned.
func (c Contents) written(initial func(key string) string) Check {
	return func(p *part) finding {
		if c >= Sum || c == LastValue && slices.ContainsFunc(p.ops, func(o *op) bool { return o.in.Do == "append" }) {
			return finding{} // these values are computed
		}
		writes := map[string]int{"": 1, initial(p.ops[0].in.Key): 1}
		return p.sweep(func(o *op) {
			if !o.isRead() && !o.refused() {
				writes[o.in.Value]++
			}
		}, func(o *op) finding {
			if !o.isRead() {
				return finding{}
			}
			seen := map[string]int{}
			for _, value := range c.shown(o) {
				seen[value]++
				if writes[value] == 0 {
					return violation([]*op{o}, "it shows %.40s, which no operation had written", value).
						of(subkind.Unwritten)
				} else if seen[value] > writes[value] {
					return violation([]*op{o}, "it shows %.40s more often than it was written", value).
						of(subkind.Duplicate)
				}
			}
			return finding{}
		})
	}
}

// shown returns the contents of a read, in a form in which equal contents are equal.
func (c Contents) shown(read *op) []string {
	switch c {
	case LastValue:
		return []string{read.out.Value}
	case Sum:
		if read.out.Value == "" {
			return []string{"0"}
		}
		return []string{read.out.Value}
	case Elements:
		return slices.Sorted(slices.Values(read.out.Values))
	case Balances:
		var accounts []string
		for pair := range slices.Chunk(read.out.Values, 2) {
			if pair[len(pair)-1] != "0" {
				accounts = append(accounts, strings.Join(pair, "="))
			}
		}
		return slices.Sorted(slices.Values(accounts))
	}
	return read.out.Values
}

// equal refutes final reads that differ.
func (c Contents) equal(p *part) finding {
	finals := filter(p.ops, (*op).isFinal)
	for _, o := range finals {
		first := finals[0]
		if a, b := c.shown(first), c.shown(o); !slices.Equal(a, b) {
			return violation([]*op{o, first}, "the servers have not converged: %s", c.difference(first, o)).
				of(subkind.Diverged)
		}
	}
	return finding{}
}

// difference describes two final reads that differ.
func (c Contents) difference(a, b *op) string {
	if c == LastValue || c == Sum {
		return a.in.Server + " has " + strconv.Quote(a.out.Value)
	}
	for _, pair := range [][2]*op{{a, b}, {b, a}} {
		other := c.shown(pair[1])
		for _, value := range c.shown(pair[0]) {
			if !slices.Contains(other, value) {
				return pair[0].in.Server + " has " + value + ", which " + pair[1].in.Server + " lacks"
			}
		}
	}
	return a.in.Server + " has another order"
}

// kept checks that the final reads, which are equal, reflect each update that was acknowledged before them.
func (c Contents) kept(p *part, initial string) finding {
	i := slices.IndexFunc(p.ops, (*op).isFinal)
	if i < 0 || c == Balances {
		return valid
	}
	final := p.ops[i]
	if c == Sum {
		n, _ := strconv.ParseInt(initial, 10, 64)
		return finalSums(p, n, func(o *op, _ uint64) bool { return o == final })
	}
	holds := c.holds(p, final)
	lost := filter(p.ops, func(o *op) bool { return o.changed() && o.ret < final.call && !holds(o) })
	if len(lost) == 0 {
		return valid
	}
	// The update need not be lost everywhere, since a server that did not answer may still have it.
	return violation([]*op{final, lost[0]}, "it is a final read, and lacks the acknowledged %.50s",
		strings.TrimSpace(lost[0].in.Do+" "+lost[0].in.Value)).of(subkind.Lost)
}

// holds returns a function that reports whether the read final reflects an update, or another one that may have
// replaced it.
func (c Contents) holds(p *part, final *op) func(update *op) bool {
	attempted := func(names ...string) []*op {
		return filter(p.ops, func(o *op) bool { return slices.Contains(names, o.in.Do) && !o.refused() })
	}
	if c == LastValue {
		begins := func(o *op) bool { return o.in.Value != "" && strings.HasPrefix(final.out.Value, o.in.Value) }
		deleted := len(attempted("delete")) > 0
		replaced := slices.ContainsFunc(attempted("write", "cas"), func(o *op) bool {
			return o.in.Value == final.out.Value || begins(o)
		}) || deleted && (final.out.Value == "" || slices.ContainsFunc(attempted("append"), begins))
		return func(o *op) bool {
			return replaced || o.in.Do == "append" && strings.Contains(final.out.Value, o.in.Value)
		}
	}
	present := map[string]bool{}
	added := map[string]bool{}
	removed := map[string]bool{}
	for _, value := range final.out.Values {
		present[value] = true
	}
	for _, o := range attempted("add") {
		added[o.in.Value] = true
	}
	for _, o := range attempted("remove") {
		removed[o.in.Value] = true
	}
	return func(o *op) bool {
		if o.in.Do == "remove" {
			return !present[o.in.Value] || added[o.in.Value]
		}
		return present[o.in.Value] || removed[o.in.Value]
	}
}
