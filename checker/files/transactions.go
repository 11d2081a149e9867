package files

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"schism/checker"
	"schism/checker/internal/literal"
	"schism/checker/record"
	"schism/checker/txn"
	"schism/sim"
)

// transactions returns a model that package txn judges.
func transactions(name string, objects txn.Object) Model {
	m := Model{Name: name, Levels: []string{txn.StrictSerializable.Name}, initial: objects == txn.Registers,
		judge: func(j *job, r io.Reader) (*Result, error) { return j.judgeTransactions(r, objects) }}
	for _, level := range txn.NamedLevels() {
		if level != txn.StrictSerializable {
			m.Levels = append(m.Levels, level.Name)
		}
	}
	return m
}

// isolation returns the level of isolation for a history. The default is the strongest one that it can show.
func (j *job) isolation(h *record.Transactions) (txn.Level, error) {
	for _, level := range txn.NamedLevels() {
		switch {
		case level.Name != j.Level:
		case h.Untimed && level.RealTime():
			return level, fmt.Errorf("%s: want the calls of the transactions, too, for the level %s", j.source, j.Level)
		default:
			return level, nil
		}
	}
	if h.Untimed {
		return txn.SessionSerializable, nil
	}
	return txn.StrictSerializable, nil
}

// judgeTransactions judges a history of transactions.
func (j *job) judgeTransactions(r io.Reader, objects txn.Object) (*Result, error) {
	h, err := j.fields.ReadTransactions(r, objects)
	if err != nil {
		return nil, atLine(j.source, err)
	}
	level, err := j.isolation(h)
	if err != nil {
		return nil, err
	}
	txns, err := j.fromEmptyRegisters(h)
	if err != nil {
		return nil, err
	}
	if level.RealTime() && h.Callers != nil { // unlike its session, the order in time survives a client's timeout
		txns = slices.Clone(txns)
		for i := range txns {
			txns[i].Process = h.Callers[i]
		}
	}
	f := j.newResult()
	f.Level = level.Name
	f.Counts = Counts{Faults: len(h.Faults), Skipped: h.Skipped}
	f.Guessed = h.Guessed.String()
	f.Ignored = h.Ignored
	f.ErrorTexts = h.Errors
	for i := range txns {
		f.count(txns[i].Outcome)
	}
	j.progress("judging", len(txns), "transaction")
	report, err := txn.JudgeUntil(objects, level, txns, checker.Budget(j.Steps), j.step)
	if repeated, ok := errors.AsType[*txn.RepeatedWriteError](err); ok {
		report.Reason = fmt.Sprintf("lines %d and %d: %v", h.Lines[repeated.Txns[0]], h.Lines[repeated.Txns[1]], err)
	} else if err != nil {
		return nil, fmt.Errorf("%s: %w", j.source, err)
	} else if report.Verdict == checker.Unknown {
		report.Reason += "; raise --steps, or test with lists and read each of them at the end"
	}
	f.setVerdict(report.Verdict, report.Reason)
	f.withhold(h.Unread.String())
	f.withhold(vacuityOfTransactions(h, level))
	f.addAnomalies(h, objects, report.Anomalies)
	if j.Picture {
		f.picture = f.drawTransactions(h, objects)
	}
	return f, nil
}

// fromEmptyRegisters returns the transactions as package txn takes them, where the initial value is no value. A read of
// no value from a register that had one becomes a read of the value "nil".
func (j *job) fromEmptyRegisters(h *record.Transactions) ([]txn.Txn, error) {
	if j.Initial == "" {
		return h.Txns, nil
	}
	state, err := literal.ParseState(j.Initial)
	if err != nil {
		return nil, fmt.Errorf("--init: %w", err)
	}
	txns := slices.Clone(h.Txns)
	for i := range txns {
		txns[i].Ops = slices.Clone(txns[i].Ops)
		for k := range txns[i].Ops {
			switch op := &txns[i].Ops[k]; {
			case op.Value != state.Of(op.Key):
				op.Value = cmp.Or(op.Value, "nil")
			case !op.Write:
				op.Value = ""
			case txns[i].Outcome != sim.Failed:
				return nil,
					fmt.Errorf("%s:%d: the initial value of %.40q is written again; want writes with different values",
						j.source, h.Lines[i], op.Key)
			}
		}
	}
	return txns, nil
}

// addAnomalies adds the anomalies of the history h, and the faults before their end.
func (f *Result) addAnomalies(h *record.Transactions, objects txn.Object, anomalies []txn.Anomaly) {
	f.core = make(map[uint64]bool)
	var end uint64 // of the transactions with anomalies
	for _, anomaly := range anomalies {
		judged := Anomaly{Name: anomaly.Name, Why: anomaly.Why}
		for _, t := range anomaly.Txns {
			f.core[uint64(t)] = false
			judged.Core = append(judged.Core, Op{Line: h.Lines[t], Client: h.Clients[h.Txns[t].Process],
				Operation: h.Txns[t].Describe(objects)})
			if h.Txns[t].Outcome == sim.OK {
				end = max(end, h.Txns[t].ReturnSeq)
			}
		}
		f.Anomalies = append(f.Anomalies, judged)
	}
	f.Faults = lastFaults(h.Faults, end)
}
