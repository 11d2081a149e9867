package container

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
)

// decodeOutput runs cmd, and reads the JSON that it prints into v. An error includes the messages of the command.
func decodeOutput(cmd *exec.Cmd, v any) error {
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(exit.Stderr) > 0 {
		err = errors.New(string(bytes.TrimSpace(exit.Stderr)))
	}
	if err == nil {
		err = json.Unmarshal(out, v)
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", cmd.Args[0], cmd.Args[1], err)
	}
	return nil
}
