package main

import (
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"syscall"
	"time"
)

const soReusePort, tcpUserTimeout = 15, 18

type control = func(network, address string, c syscall.RawConn) error

// withOptions sets socket options, each given as its level, name and value.
func withOptions(options ...[3]int) control {
	return func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) {
			for _, o := range options {
				must(0, syscall.SetsockoptInt(int(fd), o[0], o[1], o[2]))
			}
		})
	}
}

// silentPeer dials n2, which never reads or writes. It writes a byte after each of the pauses, and then reads.
func silentPeer(d net.Dialer, pauses ...time.Duration) func() {
	return func() {
		if !isFirst() {
			between(func(*net.TCPConn) {}, nil)()
		}
		c, err := d.Dial("tcp", "n2:7000")
		if err != nil {
			fmt.Println(err)
			return
		}
		for _, pause := range pauses {
			time.Sleep(pause)
			must(c.Write([]byte{1}))
		}
		drain(c.(*net.TCPConn))
	}
}

func userTimeout(milliseconds int) control {
	return withOptions([3]int{syscall.IPPROTO_TCP, tcpUserTimeout, milliseconds})
}

var eager = net.KeepAliveConfig{Enable: true, Idle: time.Second, Interval: time.Second, Count: 2}

// printReads prints the result of each read.
func printReads(c *net.TCPConn) {
	for b := make([]byte, 64); ; {
		n, err := c.Read(b)
		if fmt.Printf("read %q %v\n", b[:n], err); err != nil {
			return
		}
	}
}

// sendDigits writes the digits from 0 to 9 one by one, with a pause before each.
func sendDigits(pause time.Duration) func(*net.TCPConn) {
	return func(c *net.TCPConn) {
		for i := range 10 {
			if pause > 0 {
				time.Sleep(pause)
			}
			io.WriteString(c, strconv.Itoa(i))
		}
	}
}

// tcp holds the probes of the end of connections, and of the boundaries of reads. n1 prints the results.
var tcp = map[string]func(){
	"keep-alive":         silentPeer(net.Dialer{KeepAliveConfig: eager}),
	"keep-alive-of-go":   silentPeer(net.Dialer{}),
	"no-keep-alive":      silentPeer(net.Dialer{KeepAlive: -1}),
	"keep-alive-of-host": silentPeer(net.Dialer{KeepAlive: -1, Control: withOptions(keepAliveOn)}),
	"keep-alive-limited": silentPeer(net.Dialer{KeepAliveConfig: eager, Control: userTimeout(10_000)}),
	"user-timeout":       silentPeer(net.Dialer{KeepAlive: -1, Control: userTimeout(2000)}, 0, 2*time.Second),
	"retransmit":         silentPeer(net.Dialer{KeepAliveConfig: eager}, time.Second),
	"write-once":         silentPeer(net.Dialer{}, time.Second),
	"inherit": func() {
		if !isFirst() {
			time.Sleep(time.Second)
			must(net.Dial("tcp", "n1:7000"))
			return
		}
		config := net.ListenConfig{KeepAlive: -1, Control: withOptions(keepAliveOn,
			[3]int{syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE, 3}, [3]int{syscall.IPPROTO_TCP, syscall.TCP_KEEPCNT, 1})}
		drain(must(must(config.Listen(background, "tcp", ":7000")).Accept()).(*net.TCPConn))
	},
	// late-data shows whether n1 gets data from a connection that n2 has given up.
	"late-data": func() {
		if isFirst() {
			printReads(must(must(net.Listen("tcp", ":7000")).Accept()).(*net.TCPConn))
			return
		}
		time.Sleep(time.Second)
		c := must((&net.Dialer{Control: userTimeout(1000)}).Dial("tcp", "n1:7000"))
		time.Sleep(2 * time.Second)
		io.WriteString(c, "late")
	},

	"all-read":   between(drain, func(c *net.TCPConn) { c.Write([]byte{1}); drain(c) }),
	"read-later": between(drain, func(c *net.TCPConn) { time.Sleep(time.Second); c.Write([]byte{1}); drain(c) }),
	"linger":     between(func(c *net.TCPConn) { c.SetLinger(0) }, drain),
	"unaccepted": func() {
		if isFirst() {
			drain(must(net.Dial("tcp", "n2:7000")).(*net.TCPConn))
			return
		}
		must(net.Listen("tcp", ":7000"))
	},
	// same-port connects each life of n2 from the same port.
	"same-port": func() {
		if !isFirst() {
			time.Sleep(time.Second)
			must((&net.Dialer{LocalAddr: &net.TCPAddr{Port: 5000}}).Dial("tcp", "n1:7000"))
			return
		}
		for l := must(net.Listen("tcp", ":7000")); ; {
			c := must(l.Accept()).(*net.TCPConn)
			fmt.Println("accepts", c.RemoteAddr())
			go drain(c)
		}
	},
	"port": between(func(*net.TCPConn) {}, func(c *net.TCPConn) { fmt.Println("from", c.LocalAddr()) }),
	// callers prints the addresses of the HTTP clients.
	"callers": func() {
		for l := must(net.Listen("tcp", ":80")); ; {
			c := must(l.Accept())
			fmt.Println("from", c.RemoteAddr())
			c.Close()
		}
	},

	"burst":   between(sendDigits(0), printReads),
	"trickle": between(sendDigits(time.Second), printReads),
	"option": func() {
		level, name := must(strconv.Atoi(os.Args[2])), must(strconv.Atoi(os.Args[3]))
		must((&net.ListenConfig{Control: withOptions([3]int{level, name, 1})}).Listen(background, "tcp", ":7000"))
	},
}

var keepAliveOn = [3]int{syscall.SOL_SOCKET, syscall.SO_KEEPALIVE, 1}
