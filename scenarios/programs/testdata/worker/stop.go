package main

import (
	"flag"
	"log"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"
)

var (
	stopsIn    = flag.Duration("stops-in", 0, "the time for which a holder keeps its lease after SIGTERM, without working")
	isStopping atomic.Bool
)

func handleSignal() {
	if *stopsIn == 0 {
		return
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go func() {
		<-stop
		isStopping.Store(true)
		time.Sleep(*stopsIn)
		os.Exit(0)
	}()
}

func work() {
	if !isStopping.Load() {
		log.Print("works")
	}
}
