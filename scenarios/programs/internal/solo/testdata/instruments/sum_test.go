package instruments

import (
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

// TestRacy has accesses that the virtual clock and the turn keep apart, but no synchronization does.
func TestRacy(t *testing.T) {
	var sum int
	go add(&sum)
	time.Sleep(time.Second)
	add(&sum)
}

// TestOrdered passes a variable on by each means that the overlay has changed.
func TestOrdered(t *testing.T) {
	var sum int
	var wg sync.WaitGroup
	after := func(wait, signal func()) {
		wg.Go(func() { wait(); add(&sum) })
		add(&sum)
		signal()
		wg.Wait()
	}
	var flag atomic.Bool
	after(func() {
		for !flag.Load() {
		}
	}, func() { flag.Store(true) })
	var pool sync.Pool
	after(func() { time.Sleep(time.Second); pool.Get() }, func() { pool.Put(&sum) })
	fired := make(chan bool)
	after(func() { <-fired }, func() { time.AfterFunc(time.Second, func() { add(&sum); close(fired) }) })
	l, _ := net.Listen("tcp", ":80")
	dialed, _ := net.Dial("tcp", "localhost:80")
	accepted, _ := l.Accept()
	after(func() { io.ReadFull(accepted, make([]byte, 1)) }, func() { dialed.Write([]byte{1}) })

	for range 4 { // these share only the kernel, and the serial numbers of pointers
		wg.Go(func() {
			keys := map[*int]bool{}
			for range 20 {
				keys[new(int)] = true
			}
			fmt.Fprintf(slowWriter{}, "%p", new(int))
			os.Stat("/")
			b, err := syscall.Mmap(-1, 0, 1<<26, syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
			if err != nil {
				panic(err)
			}
			b[len(b)-1] = 1
		})
	}
	wg.Wait()
}

// slowWriter keeps a printer of package fmt from its pool, which would order the goroutines that print.
type slowWriter struct{}

func (slowWriter) Write(p []byte) (int, error) {
	time.Sleep(time.Second)
	return len(p), nil
}

func TestPanics(t *testing.T) {
	add(new(int))
	panic("now")
}
