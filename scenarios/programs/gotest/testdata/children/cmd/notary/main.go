// Notary hands out rising numbers on a Unix socket, and keeps the latest in a file.
package main

import (
	"bufio"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"strconv"
	"sync"
	"syscall"
	"time"

	"example.org/children"
)

var version = "none"

func main() {
	switch mode := os.Args[1]; mode {
	case "version":
		fmt.Print(version)
	case "count":
		count()
	case "panic":
		panic("out of ink")
	case "race":
		var wg sync.WaitGroup
		wg.Go(func() { version = "a" })
		wg.Go(func() { version = "b" })
		wg.Wait()
	default:
		serve(os.Args[2], mode == "lazy")
	}
}

func count() {
	var c children.Counter
	var wg sync.WaitGroup
	wg.Go(func() { c.Add() })
	wg.Go(func() { c.Add() })
	wg.Wait()
	fmt.Print(c.Add())
}

// serve answers before it has saved a number if isLazy is set.
func serve(dir string, isLazy bool) {
	text, _ := os.ReadFile(dir + "/n")
	n, _ := strconv.Atoi(string(text))
	save := func() {
		os.WriteFile(dir+"/new", []byte(strconv.Itoa(n)), 0o644)
		os.Rename(dir+"/new", dir+"/n")
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	go func() {
		<-stop
		os.Exit(7)
	}()
	os.Remove(dir + "/socket")
	l, err := net.Listen("unix", dir+"/socket")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("ready")
	c, _ := l.Accept()
	for lines := bufio.NewScanner(c); lines.Scan(); {
		n++
		if !isLazy {
			save()
		}
		fmt.Fprintln(c, n)
		time.Sleep(50 * time.Millisecond)
		save()
	}
	time.Sleep(time.Hour)
}
