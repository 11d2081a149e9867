package main

import (
	"net/http"
	"os"
	"slices"
)

// addMistake sets up the modes that replace a handler for the key x, or need a recovery.
func addMistake(hasRun bool) {
	switch {
	case mode == "fold":
		loadJournal()
	case mode == "redirect" && hasRun:
		http.Handle("GET /kv/x", http.RedirectHandler("/warming", http.StatusTemporaryRedirect))
	case mode == "circle":
		http.HandleFunc("/kv/x/again", forward)
		http.HandleFunc("PUT /kv/x", forward)
	case mode == "careless":
		http.HandleFunc("PUT /kv/x", replicate)
		http.HandleFunc("POST /copy", replicate)
	case mode == "pipelines" && name == "n1":
		go pipe("n2")
		go pipe("n3")
	case mode == "mirror":
		addMirror()
	}
}

// forward passes a request on to its own server. The iterator puts a frame of the package slices on the stack.
func forward(http.ResponseWriter, *http.Request) {
	for leader := range slices.Values([]string{name}) {
		post("http://" + leader + ":8080/kv/x/again")
	}
}

// replicate ignores the error of its write.
func replicate(_ http.ResponseWriter, r *http.Request) {
	_ = os.WriteFile("copy", []byte(r.FormValue("v")), 0o644)
	if name == "n1" {
		post("http://n2:8080/copy?" + r.URL.RawQuery)
	}
}

func post(url string) {
	if reply, err := http.Post(url, "", nil); err == nil {
		reply.Body.Close()
	}
}
