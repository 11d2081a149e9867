package build

import (
	"context"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/tool/gotool"
)

// DayAfterCommit returns the day after the last commit of the Git repository that contains dir, or else fallback.
// Unlike today's date it follows from the code, so a seed has the same run tomorrow. On that day, a certificate that
// was committed recently is valid.
func DayAfterCommit(dir string, fallback time.Time) time.Time {
	const day = 24 * time.Hour
	// The commit is that of the whole repository, since a shallow clone cannot tell which one has changed a folder.
	out, _ := gotool.Git(context.Background(), dir, "log", "-1", "--no-show-signature", "--format=%ct")
	seconds, err := strconv.ParseUint(strings.TrimSpace(out), 10, 32)
	if err != nil {
		return fallback
	}
	return time.Unix(int64(seconds), 0).UTC().Truncate(day).Add(day)
}
