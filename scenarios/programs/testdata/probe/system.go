package main

import (
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
)

var system = map[string]func(){
	"configuration": func() {
		fmt.Printf("%q %q %s\n", os.Args, os.Environ(), must(os.ReadFile("conf/a.json")))
		println("by println")
	},
	"remap": func() {
		seen := map[*byte]bool{}
		for range 20 {
			b := must(syscall.Mmap(-1, 0, 1<<20, syscall.PROT_READ, syscall.MAP_ANON|syscall.MAP_PRIVATE))
			seen[&b[0]] = true
			must(0, syscall.Munmap(b))
		}
		fmt.Println(len(seen), "addresses")
	},
	"create": func() { fmt.Println(os.WriteFile(os.Args[2], nil, 0o666)) },
	"graceful": func() {
		c := make(chan os.Signal, 1)
		signal.Notify(c, syscall.SIGTERM)
		fmt.Println("got", <-c)
		time.Sleep(must(time.ParseDuration(os.Args[2])))
		os.Exit(0)
	},
	// disk prints two files, and after 1 s appends to both and syncs one.
	"disk": func() {
		for _, name := range []string{"unsynced", "synced"} {
			b, err := os.ReadFile(name)
			fmt.Printf("%s=%q %v\n", name, b, err)
		}
		time.Sleep(time.Second)
		for _, name := range []string{"unsynced", "synced"} {
			f, err := os.OpenFile(name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o666)
			if err == nil {
				_, err = f.WriteString("data")
			}
			if err == nil && name == "synced" {
				err = f.Sync()
			}
			fmt.Println(err)
		}
	},
	"late-exit": func() {
		time.Sleep(time.Second)
		err := must(os.Open(".")).Sync()
		time.Sleep(time.Second)
		must(0, err)
	},
	"library": func() {
		must(os.Stat(os.DevNull))
		dir := must(os.MkdirTemp("", ""))
		must(0, os.CopyFS(dir+"/a/b", os.DirFS("/etc")))
		f := must(must(os.OpenRoot(dir)).OpenFile("a/b/hosts", os.O_RDWR, 0))
		mapped := must(syscall.Mmap(int(f.Fd()), 0, 1<<30, syscall.PROT_READ, syscall.MAP_SHARED))
		must(f.WriteAt([]byte("___"), 0))
		must(0, os.Chdir("/etc"))
		fmt.Printf("%s %v %v %s\n", mapped[:9], os.RemoveAll(dir), must(os.ReadDir(os.TempDir())), must(os.Getwd()))
	},
}
