package main

import (
	"context"
	"crypto/sha256"
	"fmt"
	"time"
)

var expensive = map[string]func(){
	// Three idle loops hand 200 ticks on, through a buffered channel and then an unbuffered one.
	"idle-loops": func() {
		ctx, cancel := context.WithCancel(context.Background())
		buffered, unbuffered := make(chan time.Time, 1), make(chan time.Time)
		ticker := time.NewTicker(100 * time.Millisecond)
		defer ticker.Stop()
		go relayTicks(ctx, ticker.C, buffered)
		go relayTicks(ctx, buffered, unbuffered)
		var latest time.Duration
		for ticks := 0; ; {
			select {
			case tick := <-unbuffered:
				latest = max(latest, time.Since(tick))
				ticks++
				if ticks == 200 {
					cancel()
					fmt.Println("late:", latest > 100*time.Microsecond)
					return
				}
			default:
			}
		}
	},
	// The select of this computation always takes its default too, but the loop is not idle.
	"cancellable": func() {
		cancelled := make(chan bool)
		for range 100_000 {
			select {
			case <-cancelled:
				return
			default:
			}
		}
	},
	// Its output comes just often enough to end each long series of short sleeps.
	"napping": func() {
		for start := time.Now(); time.Since(start) < time.Second; fmt.Println("awake") {
			for range 110 {
				time.Sleep(50 * time.Microsecond)
			}
		}
	},
	"ticking": func() {
		for range 5000 {
			time.Sleep(2 * time.Millisecond)
		}
	},
	"hashing": func() {
		for data := make([]byte, 4<<20); ; time.Sleep(10 * time.Millisecond) {
			digest := sha256.Sum256(data)
			copy(data, digest[:])
		}
	},
}

func relayTicks(ctx context.Context, from <-chan time.Time, to chan<- time.Time) {
	for {
		select {
		case <-ctx.Done():
			return
		case tick := <-from:
			to <- tick
		default:
		}
	}
}
