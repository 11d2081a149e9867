package command

import (
	"bytes"
	"context"

	"schism/scenarios"
)

// Execute runs the command for a table in this process. Cancelling ctx has the effect of Ctrl-C.
func Execute(ctx context.Context, table scenarios.Table, args ...string) (code int, stdout, stderr string) {
	var out, errOut bytes.Buffer
	code = newProgram(table, "store").execute(ctx, args, &out, &errOut)
	return code, out.String(), errOut.String()
}
