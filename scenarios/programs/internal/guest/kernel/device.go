//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"schism/scenarios/programs/internal/guest/wire"
)

// device is a character device.
type device uint8

const (
	nullDevice device = iota
	logDevice
	randomDevice
	controlDevice
)

func deviceAt(path string) (device, bool) {
	switch path {
	case "/dev/null", "/dev/stdin":
		return nullDevice, true
	case "/dev/stdout", "/dev/stderr":
		return logDevice, true
	case "/dev/random", "/dev/urandom":
		return randomDevice, true
	}
	return controlDevice, path == wire.ControlDevice
}

func deviceStat() syscall.Stat_t { return syscall.Stat_t{Mode: syscall.S_IFCHR | 0o666, Nlink: 1} }

func (d device) read(k *Kernel, b []byte) (n int, _ errno) {
	switch d {
	case randomDevice:
		for ; n < len(b); n++ {
			b[n] = byte(k.entropy.Uint64())
		}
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
		if k.log(b); k.logged > k.logLimit {
			k.exit(wire.LogFlood, k.logLimit, "")
		}
	case controlDevice:
		k.out.Add(wire.Record{Op: wire.Control, Data: b})
	}
	return len(b), 0
}

func (device) close(*Kernel) {}

// log passes b to the world, after the output of print and println so far.
func (k *Kernel) log(b []byte) {
	for _, text := range [...][]byte{k.runtime.Printed(), b} {
		if k.logged += int64(len(text)); len(text) > 0 && k.logged <= k.logLimit {
			k.out.Add(wire.Record{Op: wire.Log, Data: text})
		}
	}
}
