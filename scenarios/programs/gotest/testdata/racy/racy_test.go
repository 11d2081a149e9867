package racy

import (
	"sync"
	"testing"
)

func count(l sync.Locker) {
	var n int
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			if l != nil {
				l.Lock()
				defer l.Unlock()
			}
			n++
		})
	}
	wg.Wait()
}

func TestRacy(t *testing.T)   { count(nil) }
func TestLocked(t *testing.T) { count(new(sync.Mutex)) }
