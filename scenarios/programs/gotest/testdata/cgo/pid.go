// Package cgo cannot be built without cgo.
package cgo

// #include <unistd.h>
import "C"

func pid() int { return int(C.getpid()) }
