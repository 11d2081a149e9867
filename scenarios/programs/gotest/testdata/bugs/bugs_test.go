// Package bugs has flaky tests. The flag -fixed turns each into its healthy twin.
package bugs

import (
	"flag"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pgregory.net/rapid"
)

var fixed = flag.Bool("fixed", false, "run the healthy twins")

// TestLostWakeup checks a condition outside the lock, so the signal can fall between the check and the wait.
func TestLostWakeup(t *testing.T) {
	var ready atomic.Bool
	cond := sync.NewCond(new(sync.Mutex))
	go func() {
		cond.L.Lock()
		defer cond.L.Unlock()
		ready.Store(true)
		cond.Signal()
	}()
	if ready.Load() {
		return
	}
	cond.L.Lock() // line: wakeup
	defer cond.L.Unlock()
	if !*fixed || !ready.Load() {
		cond.Wait() // line: wait
	}
}

// TestOvertaken delivers each batch in a goroutine of its own.
func TestOvertaken(t *testing.T) {
	out := make(chan int)
	go func() {
		for i := range 20 {
			if *fixed {
				out <- i
			} else {
				go func() { out <- i }() // line: send
			}
			time.Sleep(3 * time.Millisecond)
		}
	}()
	for want := range 20 {
		if got := <-out; got != want {
			t.Fatalf("batch %d came before %d", got, want)
		}
	}
}

// TestDeadlock takes two locks in opposite orders.
func TestDeadlock(t *testing.T) {
	var a, b sync.Mutex
	var wg sync.WaitGroup
	both := func(first, second *sync.Mutex) {
		first.Lock()
		second.Lock() // line: second
		second.Unlock()
		first.Unlock()
	}
	wg.Go(func() { both(&a, &b) })
	if *fixed {
		wg.Go(func() { both(&a, &b) })
	} else {
		wg.Go(func() { both(&b, &a) })
	}
	wg.Wait()
}

// TestImpatient has no bug but its timeout.
func TestImpatient(t *testing.T) {
	patience := 20 * time.Millisecond
	if *fixed {
		patience = time.Minute
	}
	done := make(chan bool, 1)
	go func() { done <- true }()
	select {
	case <-done:
	case <-time.After(patience):
		t.Fatal("no answer")
	}
}

// TestMasked has a timeout inside the tested code, and behind it a wrong result that needs only a switch. Its twin
// keeps the timeout.
func TestMasked(t *testing.T) {
	var mu sync.Mutex
	start := time.Now()
	mu.Lock()
	mu.Unlock()
	if time.Since(start) > time.Millisecond {
		t.Fatal("the lease has expired")
	}
	var started atomic.Bool
	go started.Store(true)
	if started.Load() && !*fixed {
		t.Fatal("it has started early")
	}
}

// addsUp is a property that fails if one of two updates is lost. The minimal input is two amounts of 1.
func addsUp(t *rapid.T) {
	amounts := rapid.SliceOfN(rapid.Int64Range(1, 1000), 0, 10).Draw(t, "amounts")
	var sum atomic.Int64
	var want int64
	var wg sync.WaitGroup
	for _, n := range amounts {
		want += n
		wg.Go(func() {
			if *fixed {
				sum.Add(n)
			} else {
				sum.Store(sum.Load() + n)
			}
		})
	}
	if wg.Wait(); sum.Load() != want {
		t.Fatal("an update is lost")
	}
}

func TestPropertyInBubble(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { rapid.SyncTest(t, addsUp) })
}

func TestPropertyWithRestart(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		os.Stat("/schism/restart")
		addsUp(t)
	})
}
