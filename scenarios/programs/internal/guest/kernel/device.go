//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

// device is a character device, or the pipe that takes the output of the program.
type device uint8

const (
	nullDevice device = iota
	logDevice
	randomDevice
	zeroDevice
	controlDevice
	assertionDevice
	deviceCount
)

// connectPipes replaces the standard input and output, which no program has used yet, by the control device.
func (k *Kernel) connectPipes() {
	k.hasPipes = true
	k.fds = k.fds[:0]
	k.install(controlDevice, syscall.O_RDONLY)
	k.install(controlDevice, syscall.O_WRONLY)
	k.install(logDevice, syscall.O_WRONLY)
}

func (k *Kernel) deviceAt(path string) (device, bool) {
	if k.hasPipes && (path == "/dev/stdin" || path == "/dev/stdout") {
		return controlDevice, true
	}
	if k.served != nil {
		if d, ok := k.standardStreamOfChild(path); ok {
			return d, true
		}
	}
	switch path {
	case "/dev/null", "/dev/stdin":
		return nullDevice, true
	case "/dev/stdout", "/dev/stderr":
		return logDevice, true
	case "/dev/random", "/dev/urandom":
		return randomDevice, true
	case "/dev/zero":
		return zeroDevice, true
	case wire.AssertionDevice:
		return assertionDevice, true
	}
	return controlDevice, path == wire.ControlDevice
}

// inode returns the inode of d. The log is a pipe, as under a supervisor; to a character device, loggers write colours.
func (d device) inode(k *Kernel) *fstree.Inode {
	if k.devices[d] == nil {
		n := k.newPseudo(syscall.S_IFCHR | 0o666)
		n.Name = [...]string{"/dev/null", "/dev/stdout", "/dev/urandom", "/dev/zero", wire.ControlDevice,
			wire.AssertionDevice}[d]
		k.devices[d] = n
		if d == logDevice {
			n.Mode = syscall.S_IFIFO | 0o600
		}
	}
	return k.devices[d]
}

func (d device) read(k *Kernel, b []byte) (n int, _ errno) {
	switch d {
	case randomDevice:
		for ; n < len(b); n++ {
			b[n] = byte(k.entropy.Uint64())
		}
	case zeroDevice:
		clear(b)
		return len(b), 0
	case controlDevice:
		for len(k.control) == 0 {
			k.wait(&k.controlReaders)
		}
		n = copy(b, k.control)
		k.control = k.control[n:]
	}
	return n, 0
}

func (d device) write(k *Kernel, b []byte) (int, errno) {
	switch d {
	case logDevice:
		k.log(b)
		if k.logged > k.logLimit {
			k.exit(wire.LogFlood, k.logLimit, "")
		}
	case controlDevice:
		k.out.Add(wire.Record{Op: wire.Control, Data: b})
	case assertionDevice:
		if k.controls.testing {
			k.sendEvent(wire.TestEvent{Kind: wire.TestReports, Test: k.caller().Test, Text: string(b)})
			break
		}
		k.log(nil)
		k.out.Add(wire.Record{Op: wire.Assertion, Data: b})
	}
	return len(b), 0
}

func (device) close(*Kernel) {}

// log passes b to the world, after the output of print and println so far.
func (k *Kernel) log(b []byte) {
	for _, text := range [...][]byte{k.runtime.Printed(), b} {
		k.logged += int64(len(text))
		if len(text) > 0 && k.logged <= k.logLimit {
			k.out.Add(wire.Record{Op: wire.Log, Data: text})
		}
	}
}
