package children

import (
	"fmt"
	"os"
	"sync"
	"testing"
	"time"
)

// work passes two scheduling points n times.
func work(n int) {
	var mu sync.Mutex
	for range n {
		mu.Lock()
		mu.Unlock()
	}
}

// rounds repeats work and a pause for two seconds, and returns the number of rounds.
func rounds(pause time.Duration, size int) (n int) {
	for end := time.Now().Add(2 * time.Second); time.Now().Before(end); time.Sleep(pause) {
		work(size)
		n++
	}
	return n
}

func TestPaceHeavy(t *testing.T) { t.Log("rounds:", rounds(time.Millisecond, 2000)) }

func TestPaceLight(t *testing.T) {
	if rounds(10*time.Millisecond, 1) < 100 {
		t.Fatal("too few rounds")
	}
}

// TestPaceCount needs about 20 ms on a real machine.
func TestPaceCount(t *testing.T) {
	done := make(chan bool, 1)
	go func() {
		work(1_000_000)
		done <- true
	}()
	select {
	case <-done:
	case <-time.After(time.Second):
		t.Fatal("too slow")
	}
}

func TestLongLog(t *testing.T) {
	check(os.WriteFile(os.TempDir()+"/timeline.html", []byte("<p>"), 0o666))
	check(os.WriteFile(t.TempDir()+"/removed", []byte("x"), 0o666))
	t.Error("wrong")
	for i := range 1000 {
		fmt.Println("line", i)
	}
}
