package child

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"time"
)

// maxOutput is the number of bytes that are kept of the output of a child.
const maxOutput = 64 << 10

var errTimeout = errors.New("no reply within --timeout")

// death is the error for a child that ended without a reply.
type death struct {
	cause  error
	output []byte
}

// Error implements error.
func (d *death) Error() string { return "the process ended: " + d.cause.Error() }

// Unwrap returns the cause.
func (d *death) Unwrap() error { return d.cause }

func isDeath(err error) bool {
	_, ok := errors.AsType[*death](err)
	return ok
}

// process is a running child.
type process struct {
	cmd   *exec.Cmd
	build string
	in    io.Writer
	// out holds its standard output and error, and then fails with the exit status.
	out *bufio.Reader
}

// start starts a child, and waits until it is ready.
func start(ctx context.Context, command []string) (p *process, err error) {
	r, w := io.Pipe()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Args[0] = filepath.Base(command[0]) // commands in reports are for other machines
	cmd.Stdout, cmd.Stderr = w, w
	cmd.WaitDelay = 10 * time.Second // processes of the child may hold its output open
	p = &process{cmd: cmd, out: bufio.NewReader(r)}
	if p.in, err = cmd.StdinPipe(); err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	go func() { w.CloseWithError(cmp.Or(cmd.Wait(), errors.New("exit status 0"))) }()
	hello, err := p.receive(ctx)
	if d, died := errors.AsType[*death](err); died {
		return nil, fmt.Errorf("starting a child process: %w\n%s", d.cause, d.output)
	}
	p.build = hello.Build
	return p, err
}

// call sends a request, and returns the reply.
func (p *process) call(ctx context.Context, r request) (reply, error) {
	_ = json.NewEncoder(p.in).Encode(r) // fails if the child has died, which receive reports
	return p.receive(ctx)
}

// receive returns the next reply. It kills the child if ctx ends first.
func (p *process) receive(ctx context.Context) (r reply, err error) {
	defer context.AfterFunc(ctx, func() { _ = p.cmd.Process.Kill() })()
	var output []byte
	for {
		line, err := p.out.ReadBytes('\n')
		if text, ok := bytes.CutPrefix(line, []byte(replyPrefix)); ok && err == nil {
			err = json.Unmarshal(text, &r)
			return r, err
		}
		output = append(output, line...)
		output = output[max(0, len(output)-maxOutput):]
		if err != nil {
			return r, &death{cmp.Or(context.Cause(ctx), err), output}
		}
	}
}

// kill ends the child, and waits for it.
func (p *process) kill() {
	_ = p.cmd.Process.Kill()
	_, _ = io.Copy(io.Discard, p.out)
}
