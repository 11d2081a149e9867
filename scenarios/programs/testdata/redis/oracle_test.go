package main

import (
	"bufio"
	"bytes"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

var record = flag.String("record", "", "ask a new redis-server, and write "+answers+" to this path")

const (
	answers = "answers.txt"
	arrow   = " => "
)

// sections returns the paragraphs of the recorded answers, each as its lines.
func sections() (all [][]string) {
	text, err := os.ReadFile(answers)
	check(err)
	for section := range strings.SplitSeq(strings.TrimSpace(string(text)), "\n\n") {
		all = append(all, strings.Split(section, "\n"))
	}
	return all
}

func TestAnswersAreThoseOfRedis(t *testing.T) {
	for _, lines := range sections() {
		t.Run(strings.TrimPrefix(lines[0], "# "), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { compare(t, lines) })
		})
	}
}

// compare plays the lines of a section with a new stand-in.
func compare(t *testing.T, lines []string) {
	var log bytes.Buffer
	r := newRedis(&log)
	defer r.Close()
	c := clientsOf(r)
	defer c.close()
	for _, line := range lines {
		request, want, _ := strings.Cut(line, arrow)
		log.Reset()
		got := c.play(request)
		synctest.Wait()
		isRefused := strings.Contains("\n"+log.String(), "\nunsupported ")
		if mustRefuse := strings.HasPrefix(request, "unsupported "); isRefused != mustRefuse {
			t.Errorf("%s: logged as unsupported: %v\n got %s\nreal %s", request, isRefused, got, want)
		} else if !isRefused && got != want {
			t.Errorf("%s:\n got %s\nwant %s", request, got, want)
		}
	}
}

func TestRecord(t *testing.T) {
	if *record == "" {
		t.Skip("needs -record")
	}
	address := startRealServer(t)
	var text strings.Builder
	for _, lines := range sections() {
		c := clientsAt(address)
		c.play("FLUSHALL")
		c.play("SCRIPT FLUSH")
		for _, line := range lines {
			request, _, _ := strings.Cut(line, arrow)
			fmt.Fprintln(&text, strings.TrimSuffix(request+arrow+c.play(request), arrow))
		}
		fmt.Fprintln(&text)
		c.close()
	}
	check(os.WriteFile(*record, []byte(strings.TrimSuffix(text.String(), "\n")), 0o666))
}

// startRealServer runs redis-server on loopback until the test ends, and returns its address.
func startRealServer(t *testing.T) string {
	free, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	check(free.Close())
	host, port, _ := net.SplitHostPort(free.Addr().String())
	server := exec.CommandContext(t.Context(), "redis-server", "--bind", host, "--port", port, "--dir", t.TempDir(),
		"--databases", "32", "--save", "")
	output, err := server.StdoutPipe()
	check(err)
	check(server.Start())
	t.Cleanup(func() { _ = server.Wait() }) // the context kills it
	for lines := bufio.NewScanner(output); lines.Scan(); {
		if strings.Contains(lines.Text(), "Ready to accept") {
			return free.Addr().String()
		}
	}
	t.Fatal("redis-server has not started")
	return ""
}

// clients holds the first connection of a section under false, and the other one under true.
type clients struct {
	dial func() net.Conn
	open map[bool]*client
}

// clientsAt returns the clients of a real server.
func clientsAt(address string) clients {
	return clients{open: map[bool]*client{}, dial: func() net.Conn {
		conn, err := net.Dial("tcp", address)
		check(err)
		return conn
	}}
}

// clientsOf returns the clients of a stand-in.
func clientsOf(r *redis) clients {
	return clients{open: map[bool]*client{}, dial: func() net.Conn {
		near, far := net.Pipe()
		r.serve(far)
		return near
	}}
}

type client struct {
	net.Conn
	replies *bufio.Reader
}

func (c clients) close() {
	for _, client := range c.open {
		client.Close()
	}
}

var word = regexp.MustCompile("`[^`]*`|\\S+")

// play carries out a line of the answers, and returns the reply or "".
func (c clients) play(line string) string {
	line, filter, hasFilter := strings.Cut(strings.TrimPrefix(line, "unsupported "), " | ")
	line, isOther := strings.CutPrefix(line, "other ")
	line, onlySends := strings.CutPrefix(line, "send ")
	if c.open[isOther] == nil {
		conn := c.dial()
		c.open[isOther] = &client{conn, bufio.NewReader(conn)}
	}
	client := c.open[isOther]
	check(client.SetDeadline(time.Now().Add(3 * time.Second)))
	switch words := word.FindAllString(line, -1); words[0] {
	case "#":
		return ""
	case "sleep":
		d, err := time.ParseDuration(words[1])
		check(err)
		time.Sleep(d)
		return ""
	case "receive":
	default:
		fmt.Fprintf(client, "*%d\r\n", len(words))
		for _, w := range words {
			w = strings.ReplaceAll(strings.Trim(w, "`"), `\n`, "\n")
			fmt.Fprintf(client, "$%d\r\n%s\r\n", len(w), w)
		}
	}
	if onlySends {
		time.Sleep(100 * time.Millisecond) // the request must arrive before the next one
		return ""
	}
	reply := client.read()
	if hasFilter {
		return "~" + strings.Join(regexp.MustCompile(filter).FindAllString(reply, -1), " ")
	}
	return reply
}

// read returns the next reply on one line. It keeps the characters by which RESP marks the types.
func (c *client) read() string {
	line, err := c.replies.ReadString('\n')
	if err != nil {
		return "no reply"
	}
	line = strings.TrimSpace(line)
	size, _ := strconv.Atoi(line[1:])
	switch kind := line[:1]; {
	case size < 0:
	case kind == "$" || kind == "=":
		body := make([]byte, size+2)
		_, err := io.ReadFull(c.replies, body)
		check(err)
		return strconv.Quote(string(body[:size]))
	case strings.Contains("*%~>", kind):
		if kind == "%" {
			size *= 2
		}
		var elements []string
		for range size {
			elements = append(elements, c.read())
		}
		return strings.TrimPrefix(kind, "*") + "[" + strings.Join(elements, " ") + "]"
	}
	return line
}
