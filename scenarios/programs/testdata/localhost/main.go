// Command localhost is a key-value server with 127.0.0.1 in its source. Its argument is its port. The primary, at 8080,
// copies each write to the backup, at 8081, which redirects writes and answers reads itself.
//
// It has one bug: the primary acknowledges a write even if the backup does not answer.
package main

import (
	"io"
	"log"
	"net/http"
	"os"
	"sync"
	"time"
)

func main() {
	var mutex sync.Mutex
	values := map[string]string{}
	client := &http.Client{Timeout: 200 * time.Millisecond}
	port := os.Args[1]

	http.HandleFunc("GET /{key}", func(w http.ResponseWriter, r *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		io.WriteString(w, values[r.PathValue("key")])
	})
	http.HandleFunc("PUT /{key}", func(w http.ResponseWriter, r *http.Request) {
		if port != "8080" {
			http.Redirect(w, r, "http://localhost:8080"+r.URL.RequestURI(), http.StatusTemporaryRedirect)
			return
		}
		mutex.Lock()
		defer mutex.Unlock()
		values[r.PathValue("key")] = r.FormValue("v")
		response, err := client.Post("http://127.0.0.1:8081"+r.URL.RequestURI(), "", nil)
		if err != nil {
			log.Print(err)
			return
		}
		response.Body.Close()
	})
	http.HandleFunc("POST /{key}", func(_ http.ResponseWriter, r *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		values[r.PathValue("key")] = r.FormValue("v")
	})
	log.Fatal(http.ListenAndServe("127.0.0.1:"+port, nil))
}
