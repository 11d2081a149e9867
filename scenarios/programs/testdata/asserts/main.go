// Command asserts makes assertions, of which its argument selects one to fail.
package main

import (
	"os"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
)

func main() {
	assert.Reachable("has started", nil)
	assert.Sometimes(true, "is true", nil)
	assert.Sometimes(false, "is false", nil)
	assert.Always(os.Args[1] != "always", "The term never falls!", map[string]any{"term": 3})
	if os.Args[1] == "unreachable" {
		assert.Unreachable("тупик", nil)
	}
	time.Sleep(time.Hour)
}
