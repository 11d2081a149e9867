// Command members is a store in the memory of n1, to which the other servers forward all requests. An operator can
// remove these servers and add them again, and can hold up all operations for a while.
package main

import (
	"flag"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"sync"
	"time"
)

var (
	exits   = flag.Bool("exits", false, "a removed server exits; otherwise it never answers again")
	joins   = flag.Bool("joins", false, "this is a new server")
	silent  = flag.Bool("silent", false, "carry out a removal, but do not answer")
	refuses = flag.Bool("refuses", false, "the other servers refuse all requests, and n1 fails to remove itself")

	mu      sync.Mutex
	values  = map[string]string{}
	removed = map[string]bool{}
)

func main() {
	flag.Parse()
	_, err := os.Stat("used")
	log.Printf("starts: joins=%t used=%t", *joins, err == nil)
	if err := os.WriteFile("used", nil, 0o644); err != nil {
		log.Fatal(err)
	}
	if name := os.Getenv("HOSTNAME"); name != "n1" {
		follow(name)
	} else {
		lead()
	}
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func lead() {
	log.Print("leads")
	handle("GET /kv/{key}", func(r *http.Request) string { return values[r.PathValue("key")] })
	handle("PUT /kv/{key}/{value}", func(r *http.Request) string {
		values[r.PathValue("key")] = r.PathValue("value")
		return ""
	})
	handle("POST /freeze", func(*http.Request) string {
		time.Sleep(4 * time.Second)
		return ""
	})
	handle("GET /members/{name}", func(r *http.Request) string {
		if removed[r.PathValue("name")] {
			return "removed"
		}
		return ""
	})
	handle("PUT /members/{name}", func(r *http.Request) string {
		delete(removed, r.PathValue("name"))
		return ""
	})
	http.HandleFunc("DELETE /members/{name}", func(w http.ResponseWriter, r *http.Request) {
		if *refuses {
			http.Error(w, "the leadership was lost", http.StatusInternalServerError)
			return
		}
		if r.PathValue("name") == "n1" {
			http.Error(w, "n1 must stay", http.StatusConflict)
			return
		}
		mu.Lock()
		removed[r.PathValue("name")] = true
		mu.Unlock()
		if *silent {
			select {}
		}
	})
}

// handle registers a handler that holds the lock.
func handle(pattern string, do func(*http.Request) string) {
	http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		io.WriteString(w, do(r))
	})
}

func follow(name string) {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "n1:8080"})
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		switch {
		case *refuses:
			http.Error(w, "not the leader", http.StatusConflict)
		case !isRemoved(name):
			proxy.ServeHTTP(w, r)
		case *exits:
			log.Fatal("removed")
		default:
			select {}
		}
	})
}

func isRemoved(name string) bool {
	response, err := http.Get("http://n1:8080/members/" + name)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return string(body) == "removed"
}
