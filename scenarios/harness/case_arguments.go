package harness

import (
	"regexp"
	"strconv"
)

// flagWithValue matches an argument such as "--config=c.toml" in Deployment.Arguments, where each one is quoted.
var flagWithValue = regexp.MustCompile(`([\[ ]"--?\w[\w.-]*)=((?:[^"\\]|\\.)*)"`)

// splitFlags returns Deployment.Arguments with each flag and its value as two arguments, so that both spellings compare
// as equal. A boolean stays as it is, since package flag reads "-sync false" as true.
func splitFlags(arguments string) string {
	return flagWithValue.ReplaceAllStringFunc(arguments, func(flag string) string {
		parts := flagWithValue.FindStringSubmatch(flag)
		if _, err := strconv.ParseBool(parts[2]); err == nil {
			return flag
		}
		return parts[1] + `" "` + parts[2] + `"`
	})
}
