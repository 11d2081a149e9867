//go:build linux && (amd64 || arm64)

package kernel

import (
	"runtime"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
)

// recovered reports a panic that an HTTP server has recovered. The runtime has printed it from the offset in the first
// argument on, and its value from that in the second. The third is set if the value is an ordinary error.
func (k *Kernel) recovered(c *Call) {
	printed := k.runtime.Printed()
	value := strings.TrimSuffix(string(printed[c.arg[1]:]), "\n")
	k.log(printed[:c.arg[0]])
	stack := make([]byte, 32<<10)
	k.out.Add(wire.Record{Op: wire.Recovered, A: int64(c.arg[2]), S: value,
		Data: stack[:runtime.Stack(stack, false)]})
}
