// Command probe does things that might not repeat, might hang, or must be refused. Its first argument names one.
package main

import (
	"crypto/rand"
	"fmt"
	mathrand "math/rand"
	"net/http"
	"os"
	"time"
)

var atInit = fmt.Sprint(time.Now(), mathrand.Int(), rand.Text(), os.Getpid(), os.Getuid())

func main() {
	fmt.Println(atInit)
	if os.Args[1] == "stuck" { // before anything else could end the loop
		stuck()
	}
	go http.ListenAndServe(":8080", http.NotFoundHandler())
	groups := []map[string]func(){repeating, failing, network, tcp, addresses, system, scheduling, mappings, keys,
		expensive}
	for _, probes := range groups {
		if probe := probes[os.Args[1]]; probe != nil {
			probe()
			fmt.Println("done")
		}
	}
	select {}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
