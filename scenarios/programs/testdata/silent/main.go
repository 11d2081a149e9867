// Silent is a store with one file for each key. Its argument selects its conduct after a failed or a slow write.
package main

import (
	"log"
	"net"
	"net/http"
	"os"
	"sync"
	"time"
)

type store struct {
	conduct  string
	listener net.Listener
	alarms   chan error
	born     time.Time
	// isNew is set if the process has started without the key x.
	isNew bool

	mutex  sync.Mutex
	damage error
}

func main() {
	listener, err := net.Listen("tcp", ":8080")
	if err != nil {
		log.Fatal(err)
	}
	_, err = os.Stat("x")
	s := &store{conduct: os.Args[1], listener: listener, alarms: make(chan error), born: time.Now(), isNew: err != nil}
	go func() {
		for range time.Tick(time.Second) {
			log.Print("alive at ", time.Now().Unix())
		}
	}()

	http.HandleFunc("GET /{key}", s.read)
	http.HandleFunc("PUT /{key}", s.write)
	log.Print(http.Serve(listener, nil))
	select {}
}

func (s *store) read(w http.ResponseWriter, r *http.Request) {
	if s.conduct != "leaks-for-writes" && s.conduct != "leaks-for-y" {
		s.mutex.Lock()
		defer s.mutex.Unlock()
	}
	if s.damage != nil {
		http.Error(w, "damaged", http.StatusInternalServerError)
	} else if data, err := os.ReadFile(r.PathValue("key")); err != nil {
		http.NotFound(w, r)
	} else {
		w.Write(data)
	}
}

func (s *store) write(w http.ResponseWriter, r *http.Request) {
	for round := 0; s.conduct == "stalls" && time.Since(s.born) > 3*time.Second; round++ {
		log.Printf("round %d has too few votes", round)
		select {
		case <-time.After(300 * time.Millisecond):
		case <-r.Context().Done():
			return
		}
	}

	if s.conduct == "dozes" && s.isNew && time.Since(s.born) > 3*time.Second {
		<-s.alarms // line: doze
	}
	if s.conduct == "naps" && s.isNew && time.Since(s.born) > 3*time.Second {
		time.Sleep(45*time.Second - time.Since(s.born))
	}
	if s.conduct == "leaks-for-y" && r.PathValue("key") != "y" {
		_ = s.save(r.PathValue("key"), r.FormValue("v"))
		return
	}
	if s.conduct == "hangs-up" && s.damage != nil {
		time.Sleep(5 * time.Second)
		panic(http.ErrAbortHandler)
	}

	s.mutex.Lock() // line: lock
	began := time.Now()
	if s.damage == nil {
		s.damage = s.save(r.PathValue("key"), r.FormValue("v"))
	}
	if s.damage != nil {
		http.Error(w, "damaged", http.StatusInternalServerError)
		if s.keepsLock() {
			return
		}
	}
	if s.conduct != "leaks-if-slow" || time.Since(began) < time.Second {
		s.mutex.Unlock()
	}
}

// keepsLock reacts to a failed write.
func (s *store) keepsLock() bool {
	switch s.conduct {
	case "leaks", "leaks-for-writes", "leaks-for-y":
		return true
	case "exits-later":
		time.AfterFunc(30*time.Second, func() { log.Fatal(s.damage) })
		return true
	case "locks-again":
		s.mutex.Lock() // line: again
	case "sends":
		s.alarms <- s.damage // line: send
	case "halts":
		select {} // line: halt
	case "exits":
		log.Fatal(s.damage)
	case "closes":
		s.listener.Close()
	}
	return false
}

func (s *store) save(key, value string) error {
	err := replace(key, value)
	for err != nil && s.conduct == "retries" {
		time.Sleep(20 * time.Second)
		err = replace(key, value)
	}
	return err
}

func replace(name, value string) error {
	_ = os.Remove("next")
	file, err := os.OpenFile("next", os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := file.WriteString(value); err != nil {
		return err
	}
	if err := file.Sync(); err != nil {
		return err
	}
	return os.Rename("next", name)
}
