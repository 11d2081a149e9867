// Command counter serves a durable counter over TCP. A connection carries one line, "add 25" or "read", and gets the
// value as its answer. The state is a journal with one line for each addition.
package main

import (
	"bufio"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"net"
	"os"
	"strings"
	"sync"
)

var bug = flag.String("bug", "", "the bug to plant: ignored-fsync-error, short-read or lost-update")

type counter struct {
	mu      sync.Mutex
	value   int
	journal *os.File
}

func main() {
	flag.Parse()
	c := open()
	l, err := net.Listen("tcp", ":7000")
	check(err)
	for {
		conn, err := l.Accept()
		check(err)
		go c.serve(conn)
	}
}

// record returns the line of the journal for an addition.
func record(n int) string { return fmt.Sprintf("%d %08x\n", n, crc32.ChecksumIEEE(fmt.Append(nil, n))) }

// open reads the journal up to its first torn record, and makes that part durable.
func open() *counter {
	f, err := os.OpenFile("journal", os.O_CREATE|os.O_RDWR, 0o644)
	check(err)
	b, err := io.ReadAll(f)
	check(err)
	c, size := &counter{journal: f}, 0
	for line := range strings.Lines(string(b)) {
		var n int
		if fmt.Sscan(line, &n); line != record(n) {
			break
		}
		c.value, size = c.value+n, size+len(line)
	}
	check(f.Truncate(int64(size)))
	// After a failed fsync, Linux keeps the data readable, but no later fsync saves it unless it is written again.
	_, err = f.Seek(0, io.SeekStart)
	check(err)
	_, err = f.Write(b[:size])
	check(err)
	check(f.Sync())
	dir, err := os.Open(".")
	check(err)
	defer dir.Close()
	check(dir.Sync())
	return c
}

func (c *counter) serve(conn net.Conn) {
	defer conn.Close()
	request, err := receive(conn)
	if err != nil {
		return
	}
	var n int
	if _, err := fmt.Sscanf(request, "add %d", &n); err == nil {
		fmt.Fprintln(conn, c.add(n))
	} else if strings.TrimSpace(request) == "read" {
		fmt.Fprintln(conn, c.read())
	}
}

func receive(conn net.Conn) (string, error) {
	if *bug == "short-read" {
		b := make([]byte, 1024)
		n, err := conn.Read(b)
		return string(b[:n]), err
	}
	return bufio.NewReader(conn).ReadString('\n')
}

func (c *counter) read() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.value
}

func (c *counter) add(n int) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	sum := c.value + n
	if *bug == "lost-update" {
		c.mu.Unlock()
		log.Printf("adding %d", n)
		c.mu.Lock()
	}
	_, err := c.journal.WriteString(record(n))
	check(err)
	if err := c.journal.Sync(); *bug != "ignored-fsync-error" {
		check(err)
	}
	c.value = sum
	return sum
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
