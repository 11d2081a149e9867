package gotool

import (
	"os"
	"strings"
	"testing"
)

func TestGoGetsItsFolderAndItsVariables(t *testing.T) {
	var got struct{ GOMOD, GOPRIVATE string }
	cmd := Go(t.Context(), t.TempDir(), []string{"GOPRIVATE=mine"}, "env", "-json", "GOMOD", "GOPRIVATE")
	if err := Decode(cmd, &got); err != nil || got.GOMOD != os.DevNull || got.GOPRIVATE != "mine" {
		t.Errorf("got %+v and the error %v", got, err)
	}
}

func TestErrorHasTheMessagesOfItsCommand(t *testing.T) {
	err := Decode(Go(t.Context(), "", nil, "env", "-nonsense"), new(any))
	if err == nil || !strings.HasPrefix(err.Error(), "go env: ") || !strings.Contains(err.Error(), "-nonsense") {
		t.Errorf("the error is %v", err)
	}
}
