//go:build !linux

package main

import (
	"errors"
	"os/exec"
)

var errNoNamespaces = errors.New("the recorder needs the network namespaces of Linux")

func newNamespace() (namespace, error)  { return namespace{}, errNoNamespaces }
func (namespace) do(func() error) error { return errNoNamespaces }
func (namespace) start(*exec.Cmd) error { return errNoNamespaces }
