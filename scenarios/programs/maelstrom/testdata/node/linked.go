//go:build linked

package main

import "os"

// linkedName is set by the linker. It selects the node if there is no argument.
var linkedName string

func init() { os.Args = append(os.Args, linkedName) }
