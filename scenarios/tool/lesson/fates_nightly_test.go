//go:build expensive && nightly

package lesson_test

func init() { drawnScripts = 1000 }

var _ = TestTimelineFilmAndLogsAgreeOnEachWrite
