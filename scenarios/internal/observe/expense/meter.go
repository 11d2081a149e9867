// Package expense explains a run of whole programs that takes much CPU time, and aborts one that takes too much.
//
// A [Meter] reads the real clocks while the run proceeds. Shortly before the run has used three CPU seconds, the meter
// starts a profile, and then it prints where the time goes. That changes neither the run nor its report. Only an abort
// does so, and it leaves the run without a verdict.
//
// Two environment variables apply:
//
//	SCHISM_EXPENSIVE  the CPU time after which a run explains itself, 3s by default; 0 is never
//	SCHISM_CPUTIME    the CPU time after which a run is aborted, by default [Account.Limit]; 0 is no limit
//
// The explanation covers the time of the profile, and has these lines:
//
//   - "nodes" shows the CPU time of each node, of the simulator itself, and of the reruns after a missed deadline.
//   - "events" shows the kinds of events that the programs have handled.
//   - "lines" shows the source lines that a CPU profile has seen most often, with all that they call.
//   - "polling" shows the loops that run without ever waiting.
//   - "timers" shows the lines at which timers most often wake a goroutine, and after how long.
//   - "goroutines" shows the most common stack, if a server has very many goroutines; a stack with lines of your
//     program takes precedence unless it is rare.
//
// For the profile, node/account.go asks each process in frames that do not count as steps. The runtime then records a
// stack at each SIGPROF. It also records the stacks of some goroutines that a timer has woken; see
// overlay/hooks/runtime/profile.txt.
//
// A hunt does not repeat an explanation for each run. A very expensive run reports again later, and then whenever its
// CPU time has doubled.
package expense

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/scenarios/internal/cases/brief"
	"schism/sim"
	"schism/sim/printable"
)

// Program is a machine that runs a whole program.
type Program interface {
	// Account returns the account that all programs of the run share.
	Account() Account
}

// Account measures the programs of one run. None of its methods has an effect on the run.
type Account interface {
	// Limit returns the CPU time after which the run is aborted by default, or 0.
	Limit() time.Duration
	// Expected returns the CPU time that the size of the test explains, or 0. It delays the first notice.
	Expected() time.Duration
	// Usage returns the totals since the start of the run.
	Usage() Usage
	// StartProfile makes all processes take samples, including those that start later. EndProfile stops that, and
	// returns the samples of the processes that are still running.
	StartProfile()
	EndProfile() Profile
}

const (
	defaultNotice = 3 * time.Second
	// A run is long once it has used longFactor times the CPU time of the first notice. From then on it prints a
	// notice whenever its CPU time has doubled, so that a long run is never silent.
	longFactor = 7
	// A meter reads the CPU clocks readings times within the duration of a profile.
	readings = 8
)

const noticeVariable, limitVariable = "SCHISM_EXPENSIVE", "SCHISM_CPUTIME"

// CheckEnvironment returns an error if one of the variables is malformed. A meter ignores such a variable.
func CheckEnvironment() error {
	_, ofNotice := durationIn(noticeVariable, 0)
	_, ofLimit := durationIn(limitVariable, 0)
	return errors.Join(ofNotice, ofLimit)
}

// durationIn returns the value of a variable, or fallback if it is unset or malformed.
func durationIn(variable string, fallback time.Duration) (time.Duration, error) {
	text := cmp.Or(os.Getenv(variable), fallback.String())
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return fallback, fmt.Errorf("%s=%q: want a duration such as 2m, or 0", variable, text)
	}
	return d, nil
}

// Meter watches one run. The nil Meter does nothing.
type Meter struct {
	// name describes the run, as in "store/calm seed 7".
	name string
	out  *output
	// account is nil until a program has started.
	account Account
	// first and limit are the CPU times of the first notice and of the abort. 0 is never.
	first, limit time.Duration
	// read is the real time of the last reading, and now the virtual time of the last event.
	read time.Time
	now  sim.Time
	// reason is set once the run must be aborted.
	reason string
	// rerun is the meter of the rerun in progress, or nil. reruns holds the cost of the earlier ones.
	rerun  *Meter
	reruns rerunCost
	// due is the CPU time of the next notice. profiled is the start of the profile for it, or nil before that.
	due      time.Duration
	profiled *reading
	// advice is that of the latest notice.
	advice []string
}

// reading is the state of a run at one moment.
type reading struct {
	Usage
	now sim.Time
}

// NewMeter returns the meter of a run that begins now.
func NewMeter(name string) *Meter {
	first, _ := durationIn(noticeVariable, defaultNotice)
	return &Meter{name: name, out: &stderr, first: first, read: time.Now(), due: first}
}

// window returns the CPU time that a profile covers.
func (m *Meter) window() time.Duration { return cmp.Or(m.first, defaultNotice) / 2 }

// Check is called between two events. It may print a notice, and reports whether the run must be aborted.
func (m *Meter) Check(v sim.View) (isAborted bool) {
	if m == nil {
		return false
	}
	m.now = v.Now()
	if m.account == nil {
		m.findAccount(v)
	}
	return m.check()
}

// check is Check without a look at the world, which is in the middle of an event during a rerun.
func (m *Meter) check() (isAborted bool) {
	if m.account != nil && m.reason == "" && time.Since(m.read) >= m.window()/readings {
		m.read = time.Now()
		m.reason = m.handle(reading{m.usage(), m.now})
	}
	return m.reason != ""
}

// Reason returns the reason why the run must be aborted, or "".
func (m *Meter) Reason() string {
	if m == nil {
		return ""
	}
	return m.reason
}

func (m *Meter) findAccount(v sim.View) {
	for _, id := range slices.Concat(v.Servers(), v.Dependencies(), v.Clients()) {
		if p, isProgram := v.Machine(id).(Program); isProgram {
			m.open(p.Account())
			return
		}
	}
}

// open sets the account, and the times that depend on it.
func (m *Meter) open(a Account) {
	m.account = a
	m.limit, _ = durationIn(limitVariable, a.Limit())
	if m.due > 0 {
		m.first, _ = durationIn(noticeVariable, defaultNotice+a.Expected())
		m.due = m.first
	}
}

// usage returns the totals of the run, with its reruns.
func (m *Meter) usage() Usage {
	u := m.account.Usage()
	reruns := m.reruns
	reruns.add(m.rerun)
	u.Reruns = reruns.all
	u.Own = max(0, u.Own-reruns.own)
	return u
}

// handle acts on a new reading. If the run must be aborted, it returns the reason.
func (m *Meter) handle(r reading) (reason string) {
	used := r.total()
	switch {
	case m.limit > 0 && used >= m.limit:
		reason = fmt.Sprintf("the run has used %v of CPU time, a limit that %s sets", m.limit, limitVariable)
		return strings.Join(append([]string{reason}, m.advice...), "; ")
	case m.due == 0:
	case m.profiled == nil && used >= m.due-m.window():
		m.profiled = &r
		m.account.StartProfile()
	case m.profiled != nil && used >= m.due:
		n := notice{name: m.name, from: *m.profiled, to: r, Profile: m.account.EndProfile()}
		m.out.print(&n, m.due > m.first)
		_, m.advice = n.diagnose()
		m.profiled = nil
		m.due = max(2*used, longFactor*m.first)
	}
	return ""
}

// output prints the notices of all runs in a process. A hunt makes many runs that are expensive for the same reason,
// so it prints each explanation once for an expensive run, and once more for a long one.
type output struct {
	mu sync.Mutex
	// w is nil for standard error.
	w       io.Writer
	printed map[topic]bool
	// width is the number of columns of a line without its prefix; 0 is no limit.
	width int
}

type topic struct {
	cause  string
	isLong bool
}

var stderr = output{printed: map[topic]bool{}}

// FitNotices breaks the lines of all notices at the given width, until end is called.
func FitNotices(width int) (end func()) {
	stderr.setWidth(width - len(prefix))
	return func() { stderr.setWidth(0) }
}

func (o *output) setWidth(width int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.width = width
}

func (o *output) print(n *notice, isLong bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	cause, advice := n.diagnose()
	lines := []string{n.headline()}
	switch t := (topic{n.Program + " " + cause, isLong}); {
	case !o.printed[t]:
		o.printed[t] = true
		lines = slices.Concat(lines, n.details(), advice)
	case !isLong:
		return
	}
	text := ""
	for line := range strings.Lines(brief.Wrap(strings.Join(lines, "\n")+"\n", o.width, len("    "))) {
		text += prefix + line
	}
	fmt.Fprint(cmp.Or[io.Writer](o.w, os.Stderr), printable.Log(text)) // a single write, since other workers print too
}

// prefix begins each line of a notice, which may stand between other output.
const prefix = "schism: cost: "
