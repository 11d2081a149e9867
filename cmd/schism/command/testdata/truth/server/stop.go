package main

import (
	"flag"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"schism/cmd/schism/command/testdata/truth"
)

var (
	stop     = flag.String("stop", string(truth.Dies), "the behaviour of the first server after SIGTERM")
	hasRival = flag.Bool("rival", false, "let the second server claim to lead at first")
	rivalry  = flag.Duration("rivalry", truth.Rivalry, "the length of that claim")
)

// handleSignal makes the server react to SIGTERM as the flag -stop says.
func (s *server) handleSignal() {
	if truth.Stop(*stop) == truth.Dies {
		return
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM)

	go func() {
		<-signals
		log.Print(truth.LogStop)
		switch truth.Stop(*stop) {
		case truth.Hangs:
			select {}
		case truth.SavesSlowly:
			time.Sleep(truth.SlowStop)
		}
		s.use(func(time.Duration) { s.isClosed = true })
		s.flush()
		os.Exit(0)
	}()
}

// announceRole logs the role of a server.
func announceRole(name string) {
	switch {
	case name == "n1":
		log.Print("leads in term 2")
	case name == "n2" && *hasRival:
		log.Print("leads in term 1")
		time.AfterFunc(*rivalry, func() { log.Print("follows") })
	}
}
