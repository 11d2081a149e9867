package child

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"
)

const (
	// looks is the number of times that the watchdog looks at a process within the limit.
	looks = 5
	// A step is ended once it has used less than idleUse of CPU time in idleLimit. A process that is stuck outside the
	// simulation still uses a little, for the timers of the runtime.
	idleLimit, idleUse = 2 * time.Minute, 500 * time.Millisecond
	// clockTick is the unit of the times in /proc.
	clockTick = 10 * time.Millisecond
)

// watchdog ends a process whose step does not end. It measures CPU time, so a busy machine causes no false alarm.
type watchdog struct {
	// beat is incremented before and after each step.
	beat  atomic.Int64
	fired atomic.Bool
	done  chan struct{}
}

func (w *watchdog) start(p *os.Process, limit time.Duration) {
	w.done = make(chan struct{})
	go w.watch(p, limit)
}

func (w *watchdog) stop() { close(w.done) }

func (w *watchdog) watch(p *os.Process, limit time.Duration) {
	interval := max(limit/looks, clockTick)
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	var step int64
	var first, last, idle time.Duration
	for {
		select {
		case <-w.done:
			return
		case <-ticker.C:
		}
		beat := w.beat.Load()
		if beat%2 == 0 {
			continue
		}
		used := cpuTime(p.Pid)
		idle += interval
		if used-last >= idleUse {
			last = used
			idle = 0
		}
		switch {
		case beat != step:
			step = beat
			first = used
			last = used
			idle = 0
		case used-first < limit && idle < idleLimit:
		case w.fired.Swap(true):
			_ = p.Kill()
		default: // the runtime prints the stacks, for which it gets as much time again
			first = used
			idle = 0
			_ = p.Signal(syscall.SIGQUIT)
		}
	}
}

// cpuTime returns the CPU time of a process, or 0 if it is not available.
func cpuTime(pid int) (sum time.Duration) {
	const utime, stime = 11, 12 // among the fields after the name of the command
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	for i, field := range bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:]) {
		if ticks, _ := strconv.Atoi(string(field)); i == utime || i == stime {
			sum += time.Duration(ticks) * clockTick
		}
	}
	return sum
}
