// Command planted is a key-value server over HTTP. Its argument selects one variant: a planted bug that Linux can show,
// or correct code that relies on behaviour of Linux.
package main

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

var (
	mode   = os.Args[1]
	mu     sync.Mutex
	values = map[string]string{}
	wal    *os.File
	serial int
	broken bool
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func syncPath(name string) {
	f, err := os.Open(name)
	check(err)
	check(f.Sync())
	f.Close()
}

func apply(record string) {
	parts := strings.SplitN(record, "=", 2)
	values[parts[0]] = parts[1]
}

func openLog() {
	b, err := os.ReadFile("wal")
	if !os.IsNotExist(err) {
		check(err)
	}
	good := 0
	for len(b)-good >= 8 {
		size, sum := int(binary.LittleEndian.Uint32(b[good:])), binary.LittleEndian.Uint32(b[good+4:])
		// zero-tail: eight zero bytes pass as an empty record, since the CRC of no data is 0.
		if size > len(b)-good-8 || size == 0 && mode != "zero-tail" || crc32.ChecksumIEEE(b[good+8:good+8+size]) != sum {
			break
		}
		applyCounted(string(b[good+8 : good+8+size]))
		good += 8 + size
	}
	wal, err = os.OpenFile("wal", os.O_CREATE|os.O_WRONLY, 0o644)
	check(err)
	check(wal.Truncate(int64(good)))
	_, err = wal.Write(b[:good]) // a record whose fsync has failed can be read, but no later fsync saves it
	check(err)
	check(wal.Sync())
	syncPath(".")
}

func appendLog(record string) error {
	b := binary.LittleEndian.AppendUint32(nil, uint32(len(record)))
	b = binary.LittleEndian.AppendUint32(b, crc32.ChecksumIEEE([]byte(record)))
	_, err := wal.Write(append(b, record...))
	check(err)
	if mode == "no-sync" {
		return nil
	}
	return wal.Sync()
}

func openFiles() {
	check(os.MkdirAll("data", 0o755))
	syncPath(".")
	syncPath("data")
	d, err := os.Open("data")
	check(err)
	names, err := d.Readdirnames(-1)
	check(err)
	if serial = len(names); mode != "directory-order" { // Linux lists a directory in no useful order
		slices.Sort(names)
	}
	for _, name := range names {
		b, err := os.ReadFile("data/" + name)
		check(err)
		apply(string(b))
	}
}

func addFile(record string) {
	f, err := os.Create("new")
	check(err)
	defer f.Close()
	_, err = f.WriteString(record)
	check(err)
	check(f.Sync())
	check(os.Rename("new", fmt.Sprintf("data/%08d", serial)))
	if serial++; mode == "fdatasync-for-rename" { // ext4 has nothing to commit for this call
		check(syscall.Fdatasync(int(f.Fd())))
	} else {
		syncPath("data")
	}
}

// together runs f in four goroutines.
func together(f func()) {
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(f)
	}
	wg.Wait()
}

func races() {
	switch mode {
	case "double-close": // two goroutines can both take the default branch
		done := make(chan struct{})
		together(func() {
			select {
			case <-done:
			default:
				close(done)
			}
		})
	case "sync-map", "locked-map": // two goroutines can both find the key absent
		var m sync.Map
		var lock sync.Mutex
		present, winners := false, make(chan bool, 4)
		load := func() bool { _, ok := m.Load(1); return ok }
		store := func() { m.Store(1, true) }
		if mode == "locked-map" {
			load = func() bool { lock.Lock(); defer lock.Unlock(); return present }
			store = func() { lock.Lock(); defer lock.Unlock(); present = true }
		}
		together(func() {
			if !load() {
				store()
				winners <- true
			}
		})
		if len(winners) > 1 {
			panic("two owners")
		}
	case "order-20", "order-60": // the second notice, many hand-overs later, can overtake the first
		notices, first := make(chan string, 2), make(chan bool)
		next := first
		for range map[string]int{"order-20": 20, "order-60": 60}[mode] {
			in, out := next, make(chan bool)
			go func() { out <- <-in }()
			next = out
		}
		time.Sleep(time.Millisecond)
		go func() { notices <- "snapshot" }()
		first <- true
		<-next
		if notices <- "entries"; <-notices != "snapshot" {
			panic("entries came first")
		}
	case "copy-after-unlock", "copy-under-lock": // another goroutine can fill the buffer before it is copied
		var lock sync.Mutex
		buffer, next := make([]byte, 1), byte(0)
		together(func() {
			lock.Lock()
			next++
			mine := next
			buffer[0] = mine
			message := buffer
			if mode == "copy-under-lock" {
				message = slices.Clone(buffer)
			}
			if lock.Unlock(); message[0] != mine {
				panic("the message of another goroutine")
			}
		})
	case "atomic-id", "atomic-add": // two goroutines can load the same value
		var last atomic.Int64
		together(func() {
			if mode == "atomic-add" {
				last.Add(1)
			} else {
				last.Store(last.Load() + 1)
			}
		})
		if last.Load() != 4 {
			panic("an ID was given twice")
		}
	case "throughput": // correct on Linux: a kilobyte cannot be hashed in no time
		start := time.Now()
		sha256.Sum256(make([]byte, 1024))
		_ = 1024 * time.Second / time.Since(start)
	}
}

// peers lets n2 send pairs of lines to n1.
func peers() {
	if os.Getenv("HOSTNAME") != "n1" {
		for ; ; time.Sleep(200 * time.Millisecond) {
			if c, err := net.DialTimeout("tcp", "n1:7000", time.Second); err == nil {
				for ; err == nil; time.Sleep(100 * time.Millisecond) {
					io.WriteString(c, "a\n")
					_, err = io.WriteString(c, "b\n")
				}
				c.Close()
			}
		}
	}
	l, err := net.Listen("tcp", ":7000")
	check(err)
	var lock sync.Mutex
	sessions := map[string]net.Conn{}
	for {
		c, err := l.Accept()
		check(err)
		go func() {
			defer c.Close()
			if key := c.RemoteAddr().String(); mode == "session-by-address" {
				lock.Lock()
				if old := sessions[key]; old != nil && established(old) && established(c) {
					panic("two established connections from " + key) // TCP cannot tell them apart
				}
				sessions[key] = c
				lock.Unlock()
			}
			r := bufio.NewReader(c)
			for i := 0; ; i++ {
				if mode == "reader-per-message" { // drops what the last reader had buffered
					r = bufio.NewReader(c)
				}
				if line, err := r.ReadString('\n'); err != nil {
					return
				} else if line[0] != "ab"[i%2] {
					panic("a message is missing")
				}
			}
		}()
	}
}

func established(c net.Conn) (ok bool) {
	raw, _ := c.(*net.TCPConn).SyscallConn()
	raw.Control(func(fd uintptr) { _, err := syscall.Getpeername(int(fd)); ok = err == nil })
	return ok
}

func main() {
	files := mode == "files" || mode == "directory-order" || mode == "fdatasync-for-rename"
	if files {
		openFiles()
	} else {
		loadCheckpoint()
		openLog()
	}
	if checkpoints {
		go saveCheckpoints()
	}
	if mode == "reader-per-message" || mode == "session-by-address" {
		go peers()
	}
	if strings.HasPrefix(mode, "mmap-") {
		mapSlots()
	}
	http.HandleFunc("/{key}", func(w http.ResponseWriter, r *http.Request) {
		if os.Getenv("HOSTNAME") != "n1" {
			w.WriteHeader(503)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		races()
		record := r.PathValue("key") + "=" + r.FormValue("v")
		switch {
		case broken:
			w.WriteHeader(503)
		case r.Method == "GET":
			io.WriteString(w, values[r.PathValue("key")])
		case slots != nil:
			storeSlot(record)
			apply(record)
		case files:
			addFile(record)
			apply(record)
		default:
			err := appendLog(record)
			if err != nil && mode == "failed-sync-refused" { // but the next process finds the record in the page cache
				broken = true
				time.AfterFunc(10*time.Millisecond, func() { os.Exit(1) })
				w.WriteHeader(503)
				return
			}
			if check(err); checkpoints { // the record is durable, and reads wait for the lock
				w.Header().Set("Content-Length", "0")
				w.(http.Flusher).Flush()
			}
			applyCounted(record)
		}
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
