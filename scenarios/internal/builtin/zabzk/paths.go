package zabzk

import (
	"fmt"
	"strings"

	"schism/scenarios/internal/clients/calls"
	"schism/zab/zkapi"
)

// PathNotice returns a notice if the operation of a call probably misses the znode that its author has meant, or "".
func (*ZabZK) PathNotice(operation string) string {
	common, _ := calls.Parse(operation)
	if common.Verb != "" {
		if !strings.HasPrefix(common.Key, "/") {
			return ""
		}
		return fmt.Sprintf("in the call %s, the quoted text is a key, whose path is %s; it is a path only without the "+
			"quotes, or before another argument, such as watch or version", operation, pathOf(common.Key))
	}

	own, _ := parseOwn(common.WithLowerVerb()) // the call itself reports an error
	for _, part := range append([]zkapi.Op{own}, own.Ops...) {
		if part.Path != "" && !strings.HasPrefix(part.Path, "/") {
			return fmt.Sprintf("in the call %s, the path must begin with a slash, as in /%s", operation, part.Path)
		}
	}
	return ""
}
