package main

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"time"
)

// between runs serve on n2 for each connection, and use on n1 for one.
func between(serve, use func(*net.TCPConn)) func() {
	return func() {
		if isFirst() {
			use(must(net.Dial("tcp", "n2:7000")).(*net.TCPConn))
			return
		}
		for l := must(net.Listen("tcp", ":7000")); ; {
			go serve(must(l.Accept()).(*net.TCPConn))
		}
	}
}

// isFirst reports whether this is n1, and then waits for the others to listen.
func isFirst() bool {
	if must(os.Hostname()) != "n1" {
		return false
	}
	time.Sleep(500 * time.Millisecond)
	return true
}

func drain(c *net.TCPConn) { fmt.Println(io.Copy(io.Discard, c)) }

var network = map[string]func(){
	"dial": func() {
		for _, address := range os.Args[2:] {
			if isFirst() {
				_, err := net.Dial("tcp", address)
				fmt.Println(address, err)
			}
		}
	},
	"read":  between(func(*net.TCPConn) {}, drain),
	"abort": between(func(c *net.TCPConn) { time.Sleep(time.Second); c.SetLinger(0); c.Close() }, drain),
	"deadline": between(func(*net.TCPConn) {}, func(c *net.TCPConn) {
		c.SetDeadline(time.Now().Add(time.Second))
		fmt.Println(c.Write(make([]byte, 1<<20)))
	}),
	"bulk": between(func(c *net.TCPConn) { io.Copy(c, c); c.Close() }, func(c *net.TCPConn) {
		go func() { c.Write(make([]byte, 3<<20)); c.CloseWrite() }()
		drain(c)
	}),
	// redirect answers on n1, in chunks.
	"redirect": func() {
		go http.ListenAndServe(":80", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Host != "127.0.1.1" {
				http.Redirect(w, r, "http://127.0.1.1"+r.RequestURI, http.StatusTemporaryRedirect)
				return
			}
			fmt.Printf("%s %s %s\n", r.Method, r.Header.Get("Content-Type"), must(io.ReadAll(r.Body)))
			fmt.Fprint(w, "first ")
			w.(http.Flusher).Flush()
			fmt.Fprint(w, "second")
		}))
	},
	"udp": func() {
		c, b := must(net.ListenPacket("udp", ":7000")), make([]byte, 4)
		if isFirst() {
			c.WriteTo([]byte("ping, cut off"), must(net.ResolveUDPAddr("udp", "n2:7000")))
		}
		n, from, _ := c.ReadFrom(b)
		c.WriteTo(b[:n], from)
		fmt.Printf("%s from %s\n", b[:n], from)
	},
	"unix": func() {
		l := must(net.Listen("unix", "socket"))
		go func() { c := must(l.Accept()); fmt.Fprint(c, "hello"); c.Close() }()
		fmt.Printf("%s\n", must(io.ReadAll(must(net.Dial("unix", "socket")))))
	},
	"tls": func() {
		pool := x509.NewCertPool()
		pool.AppendCertsFromPEM(must(os.ReadFile(os.Args[2])))
		config := &tls.Config{RootCAs: pool, ClientCAs: pool, ClientAuth: tls.RequireAndVerifyClientCert,
			Certificates: []tls.Certificate{must(tls.LoadX509KeyPair(os.Args[3], os.Args[4]))}}
		if !isFirst() {
			http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
				fmt.Fprint(w, r.Proto, " ", r.TLS.PeerCertificates[0].Subject)
			})
			panic((&http.Server{TLSConfig: config}).ListenAndServeTLS("", ""))
		}
		client := http.Client{Transport: &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: true}}
		fmt.Printf("%s\n", must(io.ReadAll(must(client.Get("https://n2")).Body)))
	},
}
