package plaindata_test

import (
	"testing"

	"schism/scenarios/internal/process/plaindata"
)

func TestFunctionOfAnExternalTestNeedsNoLateDeclaration(t *testing.T) {
	plaindata.Late(func() { t.Error("the late declarations have run") })
	if _, isPlain := plaindata.KeyOf([]any{func() {}}); isPlain {
		t.Error("a function is plain data")
	}
}
