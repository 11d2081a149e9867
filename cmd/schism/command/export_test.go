package command

import (
	"bytes"
	"context"

	"schism/scenarios"
)

// Execute runs the command for a table in this process. Cancelling ctx has the effect of Ctrl-C.
func Execute(ctx context.Context, table scenarios.Table, args ...string) (code int, stdout, stderr string) {
	return ExecuteInTest(ctx, "", table, args...)
}

// ExecuteInTest is Execute for a table that comes from the test in a folder, which may be "".
func ExecuteInTest(ctx context.Context, dir string, table scenarios.Table, args ...string) (code int, _, _ string) {
	p := newProgram(table, "store")
	if dir != "" {
		p.testDir = resolved(dir)
	}
	var out, errOut bytes.Buffer
	code = p.execute(ctx, args, &out, &errOut)
	return code, out.String(), errOut.String()
}
