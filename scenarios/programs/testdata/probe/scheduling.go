package main

import (
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"hash/maphash"
	"net"
	"net/http"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// poll calls done without a pause until it reports true, which set causes after 3 s.
func poll(set func(), done func() bool) {
	time.AfterFunc(3*time.Second, set)
	for !done() {
	}
}

// handle makes one request to a handler.
func handle(handler func()) func() {
	return func() {
		l := must(net.Listen("tcp", "localhost:0"))
		go http.Serve(l, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { handler() }))
		http.Get("http://" + l.Addr().String())
	}
}

var scheduling = map[string]func(){
	// It reports whether a new goroutine, and then a timer, can come before the next statement.
	"overtaking": func() {
		var byGoroutine, byTimer bool
		for range 200 {
			started := make(chan bool, 1)
			go func() { started <- true }()
			byGoroutine = byGoroutine || len(started) > 0
			<-started
			byTimer = byTimer || !time.AfterFunc(time.Microsecond, func() {}).Stop()
		}
		fmt.Println("overtaken:", byGoroutine, byTimer)
	},
	"poll-atomic": func() { var b atomic.Bool; poll(func() { b.Store(true) }, b.Load) },
	"poll-value": func() {
		var v atomic.Value
		poll(func() { v.Store(1) }, func() bool { return v.Load() != nil })
	},
	"poll-context": func() {
		ctx, cancel := context.WithCancel(context.Background())
		poll(cancel, func() bool { return ctx.Err() != nil })
	},
	"poll-yield": func() {
		var b atomic.Bool
		poll(func() { b.Store(true) }, func() bool { runtime.Gosched(); return b.Load() })
	},
	"poll-channel": func() {
		c := make(chan bool)
		poll(func() { close(c) }, func() bool {
			select {
			case <-c:
				return true
			default:
				return false
			}
		})
	},
	// The loop spends most of its points with the lock held.
	"poll-lock": func() {
		var mu sync.Mutex
		set := false
		poll(func() { mu.Lock(); set = true; mu.Unlock() }, func() bool {
			mu.Lock()
			defer mu.Unlock()
			return time.Now().Before(time.Now()) && set
		})
	},
	"poll-file": func() {
		poll(func() { os.Mkdir("ready", 0o777) }, func() bool { return syscall.Access("ready", 0) == nil })
	},
	"poll-clock": func() {
		start := time.Now()
		poll(func() {}, func() bool { return time.Since(start) > 3*time.Second })
	},
	"poll-nap": func() {
		var b atomic.Bool
		poll(func() { b.Store(true) }, func() bool { time.Sleep(time.Microsecond); return b.Load() })
	},
	"compute": func() {
		var sum atomic.Int64
		for range 2_000_000 {
			sum.Add(1)
		}
	},
	"clock": func() {
		a, b := time.Now(), time.Now()
		time.Sleep(time.Millisecond)
		slept := time.Since(b) >= time.Millisecond
		c, _ := must2(os.Pipe())
		deadline := time.Now().Add(time.Millisecond)
		c.SetDeadline(deadline)
		c.Read(make([]byte, 1))
		fmt.Println(b.After(a), b.UnixNano() > a.UnixNano(), slept, time.Now().After(deadline))
	},
	"intrinsics": func() {
		n := len(os.Args)
		fmt.Println(subtle.ConstantTimeEq(int32(n), 2), subtle.ConstantTimeLessOrEq(n, 1),
			maphash.Comparable(maphash.MakeSeed(), &n) != 0)
	},
	"processors": func() { fmt.Println(runtime.GOMAXPROCS(1), runtime.GOMAXPROCS(0), runtime.NumCPU()) },
	"statistics": func() {
		for range 100 {
			garbage = make([]byte, 1<<20)
		}
		var memory runtime.MemStats
		var collections debug.GCStats
		runtime.ReadMemStats(&memory)
		debug.ReadGCStats(&collections)
		var samples []metrics.Sample
		for _, d := range metrics.All() {
			samples = append(samples, metrics.Sample{Name: d.Name})
		}
		metrics.Read(samples)
		for _, s := range samples {
			switch s.Value.Kind() {
			case metrics.KindUint64:
				mix(int(s.Value.Uint64()))
			case metrics.KindFloat64:
				mix(int(s.Value.Float64() * 1e9))
			case metrics.KindFloat64Histogram:
				for _, n := range s.Value.Float64Histogram().Counts {
					mix(int(n))
				}
			}
		}
		fmt.Println(memory, collections, sum, debug.SetGCPercent(50), debug.SetMemoryLimit(-1))
	},
	"handler-bug":   handle(dereference),
	"handler-error": handle(func() { panic(errors.New("no such key")) }),
	"handler-abort": handle(func() { panic(http.ErrAbortHandler) }),
	"socket-statistics": func() { // as gRPC reads them
		fd := must(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0))
		must(0, unix.Listen(fd, 1))
		fmt.Println(*must(unix.GetsockoptTimeval(fd, unix.SOL_SOCKET, unix.SO_RCVTIMEO)),
			must(unix.GetsockoptTCPInfo(fd, unix.SOL_TCP, unix.TCP_INFO)).State)
	},
	"descriptors": func() {
		f := must(must(net.Listen("tcp", "localhost:0")).(*net.TCPListener).File())
		_, err := net.FileListener(f)
		fmt.Println(err, debug.SetCrashOutput(must(os.Create("crash")), debug.CrashOptions{}),
			syscall.FcntlFlock(0, syscall.F_GETLK, &syscall.Flock_t{Type: syscall.F_RDLCK}))
	},
}

func must2[A, B any](a A, b B, err error) (A, B) { return must(a, err), b }
