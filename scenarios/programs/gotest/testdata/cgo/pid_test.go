package cgo

import "testing"

func TestPid(t *testing.T) { pid() }
