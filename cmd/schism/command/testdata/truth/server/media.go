package main

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"net"
	"os"
	"strconv"
	"strings"
	"time"
)

// file saves the snapshots on the disk.
type file struct{}

// load writes a canary that it never syncs, before the first snapshot. So if there is a snapshot but no whole canary,
// the power has failed.
func (file) load() (saved []byte, hasLostPower bool) {
	const canary = "alive"
	saved, err := os.ReadFile("data")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Fatal(err)
	}
	if text, _ := os.ReadFile("canary"); string(text) == canary {
		return saved, false
	}
	if err := os.WriteFile("canary", []byte(canary), 0o644); err != nil {
		log.Fatal(err)
	}
	return saved, len(saved) > 0
}

func (file) save(snapshot []byte) error {
	if err := os.WriteFile("new", snapshot, 0o644); err != nil {
		return err
	}
	if err := fsync("new"); err != nil {
		return err
	}
	if err := os.Rename("new", "data"); err != nil {
		return err
	}
	return fsync(".")
}

func fsync(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

// redis saves the snapshots in a sorted set. Their scores grow, also from one process to the next, so a request that
// has timed out and arrives late cannot replace a newer snapshot.
type redis struct{ score int }

func (r *redis) load() (saved []byte, hasLostPower bool) {
	insist := func(args ...string) string {
		for {
			if reply, err := command(args...); err == nil {
				return reply
			}
			time.Sleep(100 * time.Millisecond)
		}
	}
	process, _ := strconv.Atoi(insist("INCR", "processes"))
	r.score = process * 1_000_000
	_, snapshot, _ := strings.Cut(insist("ZREVRANGE", "snapshots", "0", "0"), " ")
	return []byte(snapshot), false
}

func (r *redis) save(snapshot []byte) error {
	r.score++
	score := strconv.Itoa(r.score)
	_, err := command("ZADD", "snapshots", score, score+" "+string(snapshot))
	return err
}

// command returns the reply to a command: a number, or the only element of a list, or "" for an empty list.
func command(args ...string) (string, error) {
	const patience = 2 * time.Second
	c, err := net.DialTimeout("tcp", "redis:6379", patience/2)
	if err != nil {
		return "", err
	}
	defer c.Close()
	c.SetDeadline(time.Now().Add(patience))
	request := fmt.Sprintf("*%d\r\n", len(args))
	for _, arg := range args {
		request += fmt.Sprintf("$%d\r\n%s\r\n", len(arg), arg)
	}
	if _, err := c.Write([]byte(request)); err != nil {
		return "", err
	}
	lines := bufio.NewReader(c)
	for {
		line, err := lines.ReadString('\n')
		line = strings.TrimSpace(line)
		switch {
		case err != nil:
			return "", err
		case line == "*0":
			return "", nil
		case line[0] == '-':
			log.Fatal(line)
		case line[0] != '*' && line[0] != '$':
			return strings.TrimPrefix(line, ":"), nil
		}
	}
}
