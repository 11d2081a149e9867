package main

import (
	"bytes"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
	"unsafe"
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
	"files":   files,
	"listing": listing,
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

// files describes a file. If there is none, it makes one without a name, with a hole and with reserved space, and syncs
// it. After the world has had the chance to free that file, it gives it a name, and makes some unsynced changes.
func files() {
	const temporary, keepSize, punchHole, follow = 0x400000 | syscall.O_DIRECTORY, 1, 2, 0x400
	if info, err := os.Stat("file"); err == nil {
		st, data := info.Sys().(*syscall.Stat_t), must(os.ReadFile("file"))
		fmt.Printf("%d of %d bytes in %d sectors, owner %d, accessed %d, modified %d\n",
			bytes.Count(data, []byte{1}), len(data), st.Blocks, st.Uid, st.Atim.Sec, st.Mtim.Sec)
		return
	}
	f := must(os.OpenFile(".", temporary|os.O_RDWR, 0o666))
	must(f.Write(bytes.Repeat([]byte{1}, 3*4096)))
	must(0, syscall.Fallocate(int(f.Fd()), punchHole|keepSize, 0, 4096))
	must(0, syscall.Fallocate(int(f.Fd()), keepSize, 3*4096, 4*4096))
	must(0, f.Sync())
	other, large := must(os.Create("other")), make([]byte, 1<<20)
	for range 65 {
		must(other.WriteAt(large, 0))
	}
	from, to := must(syscall.BytePtrFromString(fmt.Sprint("/proc/self/fd/", f.Fd()))), []byte("/file\x00")
	syscall.Syscall6(syscall.SYS_LINKAT, 0, uintptr(unsafe.Pointer(from)), 0,
		uintptr(unsafe.Pointer(&to[0])), follow, 0)
	must(0, f.Chown(7, 7))
	must(0, os.Chtimes("file", time.Unix(5, 0), time.Unix(6, 0)))
	syscall.Sync()
	must(0, syscall.Fallocate(int(f.Fd()), punchHole|keepSize, 4096, 4096))
	must(f.WriteAt([]byte{1}, 2*4096))
	must(0, os.Chtimes("file", time.Unix(5, 0), time.Unix(6, 0)))
}

func listing() {
	for _, name := range "abcdefghijkl" {
		must(0, os.MkdirAll("list/"+string(name), 0o777))
	}
	fmt.Println(must(must(os.Open("list")).Readdirnames(0)))
}
