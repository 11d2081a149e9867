package wholefile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
)

// The name of a temporary file is tempPrefix, the file's name, tempMark, its writer, a dash, a number, and tempSuffix.
const (
	tempPrefix = "."
	tempMark   = ".schism-"
	tempSuffix = ".tmp"
	// maxTempStem is how much of the file's name is used, in bytes: file systems bound the length of names.
	maxTempStem = 100
)

// written counts the temporary files of this process, so that each has its own name.
var written atomic.Uint64

// writer is a process that writes temporary files: "4711-92f0c3a1". Processes of two containers can have the same
// number, and differ in the token, which is drawn.
type writer struct {
	pid   int
	token string
}

// self is this process.
var self = writer{os.Getpid(), fmt.Sprintf("%08x", rand.Uint32())}

// String returns the writer as file names have it.
func (w writer) String() string { return fmt.Sprintf("%d-%s", w.pid, w.token) }

// gone reports whether the process has ended.
func (w writer) gone() bool {
	if w.pid == self.pid {
		return w != self
	}
	return !alive(w.pid)
}

// writeBeside writes data to a temporary file in the directory of the file name, and returns its name. It removes what
// killed processes have left there.
func writeBeside(name string, data []byte, mode os.FileMode) (string, error) {
	dir, base := filepath.Split(name)
	removeLeftovers(dir)
	base = base[:min(len(base), maxTempStem)]
	temp := fmt.Sprintf("%s%s%s%s%s-%d%s", dir, tempPrefix, base, tempMark, self, written.Add(1), tempSuffix)
	f, err := os.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return "", err
	}
	_, err = f.Write(data)
	if err == nil {
		err = f.Sync() // else a loss of power could leave an empty file under the new name
	}
	if err = errors.Join(err, f.Close()); err != nil {
		os.Remove(temp)
		return "", err
	}
	return temp, nil
}

// removeLeftovers removes the temporary files in a directory whose processes have ended.
func removeLeftovers(dir string) {
	entries, _ := os.ReadDir(cmp.Or(dir, ".")) // the write that follows reports the error
	for _, e := range entries {
		if w, ok := writerOf(e.Name()); ok && w.gone() {
			os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}

// writerOf returns the process that writes the temporary file of that name, false if the name is none of a temporary
// file.
func writerOf(name string) (w writer, ok bool) {
	name, ok = strings.CutSuffix(name, tempSuffix)
	at := strings.LastIndex(name, tempMark)
	if !ok || at < 0 || !strings.HasPrefix(name, tempPrefix) {
		return w, false
	}
	parts := strings.Split(name[at+len(tempMark):], "-")
	if len(parts) != 3 {
		return w, false
	}
	pid, err := strconv.Atoi(parts[0])
	return writer{pid, parts[1]}, err == nil && pid > 0
}

// alive reports whether a process may still run.
func alive(pid int) bool {
	p, err := os.FindProcess(pid)
	if err != nil {
		return false
	}
	defer p.Release()
	err = p.Signal(syscall.Signal(0))
	return !errors.Is(err, os.ErrProcessDone) && !errors.Is(err, syscall.ESRCH) && !zombie(pid)
}

// zombie reports whether a process of Linux has ended and awaits its parent. The worker of a killed command is adopted
// by the first process, which in a container may collect it late or never.
func zombie(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return err == nil && bytes.HasPrefix(stat[bytes.LastIndexByte(stat, ')')+1:], []byte(" Z"))
}
