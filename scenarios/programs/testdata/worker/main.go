// Command worker takes turns by a Kubernetes Lease of 3 s, without a client library. It also forwards port 8080 to the
// host db, and keeps a file whose format depends on its release.
package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"time"
)

const duration = 3 * time.Second

var (
	bug    = flag.String("bug", "", "ignore-loss, no-expiry, time-as-name or second-as-name")
	writes = flag.String("writes", "1", "the format of its file")
	reads  = flag.String("reads", "1", "the formats that it accepts")
)

var leases = "https://" + os.Getenv("KUBERNETES_SERVICE_HOST") +
	"/apis/coordination.k8s.io/v1/namespaces/default/leases"

type lease struct {
	Metadata map[string]any `json:"metadata"`
	Spec     map[string]any `json:"spec"`
}

func main() {
	flag.Parse()
	log.Print("starts at ", time.Now().UnixMilli())
	if format, _ := os.ReadFile("format"); !strings.Contains(*reads, strings.Trim(string(format), "\x00")) {
		log.Fatalf("cannot read format %s", format)
	}
	_ = os.WriteFile("format", []byte(*writes), 0o666)
	os.Setenv("SSL_CERT_FILE", "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt")
	if *bug == "time-as-name" {
		register(time.Now().Format("150405.000"))
	} else if *bug == "second-as-name" {
		register(time.Now().Format("150405"))
	}
	go http.ListenAndServe(":8080", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "db:8080"}))
	l := acquire()
	log.Print("leads")
	handleSignal()
	for renew(l) || *bug == "ignore-loss" {
		work()
		time.Sleep(duration / 4)
	}
	log.Fatal("has lost the lease")
}

// register exits if another process has the same name.
func register(name string) {
	r, err := http.Post(leases, "", strings.NewReader(`{"metadata": {"name": "`+name+`"}}`))
	if err == nil && r.StatusCode == http.StatusConflict {
		log.Fatal("its name is taken")
	}
}

// acquire takes the lease if it is absent, or has not changed for its duration.
func acquire() *lease {
	for {
		l := new(lease)
		if call("GET", l) == http.StatusNotFound && renew(l) {
			return l
		}
		time.Sleep(duration)
		if *bug != "no-expiry" && renew(l) {
			return l
		}
	}
}

func renew(l *lease) bool {
	l.Spec = map[string]any{"holderIdentity": os.Getenv("HOSTNAME"), "leaseDurationSeconds": duration.Seconds(),
		"renewTime": time.Now().Format("2006-01-02T15:04:05.000000Z07:00")}
	return call("PUT", l)/100 == 2
}

func call(method string, l *lease) (status int) {
	body, _ := json.Marshal(l)
	request, _ := http.NewRequest(method, leases+"/worker", bytes.NewReader(body))
	r, err := (&http.Client{Timeout: duration / 3}).Do(request)
	if err != nil {
		return 0
	}
	defer r.Body.Close()
	if json.NewDecoder(r.Body).Decode(l) != nil {
		return 0
	}
	return r.StatusCode
}
