// Package leaks has tests that return and leave goroutines behind. Those whose names end in Healthy are correct.
package leaks

import (
	"context"
	"io"
	"sync"
	"testing"
	"time"
)

// lookup gives up after 50 ms. Its worker then has nobody to send to.
func lookup(buffer int) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	answer := make(chan string, buffer)
	go func() {
		time.Sleep(80 * time.Millisecond)
		answer <- "found" // line: abandoned
	}()
	select {
	case a := <-answer:
		return a, nil
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

func TestAbandonedSender(t *testing.T)        { lookup(0) }
func TestAbandonedSenderHealthy(t *testing.T) { lookup(1) }

type account struct {
	sync.Mutex
	id, balance int
}

func move(from, to *account, ordered bool) {
	first, second := from, to
	if ordered && to.id < from.id {
		first, second = to, from
	}
	first.Lock() // line: first
	defer first.Unlock()
	second.Lock() // line: second
	defer second.Unlock()
	from.balance--
	to.balance++
}

func moveBothWays(ordered bool) {
	a, b := &account{id: 1}, &account{id: 2}
	go move(a, b, ordered)
	go move(b, a, ordered)
}

func TestLockOrderInBackground(t *testing.T)        { moveBothWays(false) }
func TestLockOrderInBackgroundHealthy(t *testing.T) { moveBothWays(true) }

// shutDown stops a flusher that needs the lock for its last entry.
func shutDown(holdLock bool) {
	var mu sync.Mutex
	entries, ended := make(chan int, 1), make(chan struct{})
	go func() {
		defer close(ended)
		for range entries {
			mu.Lock() // line: flusher
			mu.Unlock()
		}
	}()
	entries <- 1
	go func() {
		mu.Lock()
		close(entries)
		if holdLock {
			<-ended
		}
		mu.Unlock()
		<-ended
	}()
}

func TestWaitUnderLock(t *testing.T)        { shutDown(true) }
func TestWaitUnderLockHealthy(t *testing.T) { shutDown(false) }

// Goroutines that stay on purpose are no leaks: other code can still reach the pool, and the ticker has its timer.
var pool = make(chan func())

func TestResidentsHealthy(t *testing.T) {
	go func() {
		for job := range pool {
			job()
		}
	}()
	go func() {
		for range time.Tick(time.Millisecond) {
		}
	}()
	done := make(chan struct{})
	pool <- func() { close(done) }
	<-done
}

// debounce sends 3 s after a change, and is closed at once. Under go test, the panic ends whichever test runs then.
func debounce(checkClosed bool) {
	var mu sync.Mutex
	out, closed := make(chan int, 1), false
	time.AfterFunc(3*time.Second, func() {
		mu.Lock()
		defer mu.Unlock()
		if !checkClosed || !closed {
			out <- 1
		}
	})
	mu.Lock()
	defer mu.Unlock()
	closed = true
	close(out)
}

func TestPanicAfterReturn(t *testing.T)        { debounce(false) }
func TestPanicAfterReturnHealthy(t *testing.T) { debounce(true) }

// TestMissedResult leaks only if the result is not yet there when the test looks.
func TestMissedResult(t *testing.T) {
	result := make(chan int)
	go func() {
		result <- 1 // line: missed
	}()
	time.Sleep(time.Microsecond)
	go func() {
		select {
		case <-result:
		default:
		}
	}()
}

// TestImpatientCaller leaks only if its timeout expires.
func TestImpatientCaller(t *testing.T) {
	answer := make(chan int)
	go func() { answer <- 1 }()
	select {
	case <-answer:
	case <-time.After(20 * time.Millisecond):
	}
}

func TestLeakInLibrary(t *testing.T) {
	r, _ := io.Pipe()
	go io.Copy(io.Discard, r) // line: library
}

var global sync.RWMutex

func forgetReadLock() {
	done := make(chan bool)
	go func() {
		global.RLock() // line: forgotten
		close(done)
	}()
	<-done
}

func TestGlobalLockInBackground(t *testing.T) {
	forgetReadLock()
	go func() {
		global.Lock()
	}()
}

func TestDeadlockOnGlobalLock(t *testing.T) {
	forgetReadLock()
	global.Lock()
}

// TestQueueOfResidentsHealthy leaves workers that take turns to wait for a job.
func TestQueueOfResidentsHealthy(t *testing.T) {
	for range 2 {
		go func() {
			global.Lock()
			defer global.Unlock()
			<-pool
		}()
	}
}

// TestBusyResidentHealthy leaves a goroutine that never waits, and one that logs after the test.
func TestBusyResidentHealthy(t *testing.T) {
	time.AfterFunc(time.Second, func() { t.Log("late") })
	go func() {
		for {
			global.Lock()
			global.Unlock()
		}
	}()
}
