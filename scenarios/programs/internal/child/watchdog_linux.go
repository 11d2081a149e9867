package child

import (
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// looks is the number of times that the watchdog looks at a process within the limit.
	looks = 5
	// A step is ended once it has used less than idleUse of CPU time in idleLimit. A process that is stuck outside the
	// simulation still uses a little, for the timers of the runtime.
	idleLimit, idleUse = 2 * time.Minute, 500 * time.Millisecond
	// minInterval is the shortest time between two looks.
	minInterval = 10 * time.Millisecond
)

// watchdog ends a process whose step does not end. It measures CPU time, so a busy machine causes no false alarm.
type watchdog struct {
	// beat is incremented before and after each step.
	beat  atomic.Int64
	fired atomic.Bool
	done  chan struct{}
	// pid is the process that takes the steps. It ends with the watched one.
	pid atomic.Int64
}

func (w *watchdog) start(p *os.Process, limit time.Duration) {
	w.done = make(chan struct{})
	w.pid.Store(int64(p.Pid))
	go w.watch(p, limit)
}

func (w *watchdog) stop() { close(w.done) }

func (w *watchdog) watch(p *os.Process, limit time.Duration) {
	interval := max(limit/looks, minInterval)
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
		pid := int(w.pid.Load())
		used := cpuTime(pid)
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
			_ = syscall.Kill(pid, syscall.SIGQUIT)
		}
	}
}

// cpuTime returns the CPU time of a process, or 0 if it is not available.
func cpuTime(pid int) time.Duration { return readClock(^pid<<3 | scheduledTime) }

// threadTime is cpuTime for a thread of this process.
func threadTime(id int) time.Duration { return readClock(^id<<3 | perThread | scheduledTime) }

// The lowest bits in the number of a CPU clock, as clock_getcpuclockid(3) and pthread_getcpuclockid(3) set them.
const scheduledTime, perThread = 2, 4

func readClock(number int) time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(int32(number), &t)
	return time.Duration(t.Nano())
}
