package gotool

import (
	"os"
	"slices"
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

func TestOnlyBuildsPutOffGarbageCollection(t *testing.T) {
	for _, tt := range []struct{ args, gogc, limit, want string }{
		{"build .", "", "", "GOGC=off GOMEMLIMIT=1GiB"},
		{"test -c .", "", "", "GOGC=off GOMEMLIMIT=1GiB"},
		{"test . -args -c", "", "", "GOGC= GOMEMLIMIT="},
		{"run . build", "", "", "GOGC= GOMEMLIMIT="},
		{"build .", "50", "", "GOGC=50 GOMEMLIMIT="},
		{"build .", "", "off", "GOGC= GOMEMLIMIT=off"},
	} {
		t.Run(tt.args+" "+tt.gogc+tt.limit, func(t *testing.T) {
			t.Setenv("GOGC", tt.gogc)
			t.Setenv("GOMEMLIMIT", tt.limit)

			env := Go(t.Context(), "", nil, strings.Fields(tt.args)...).Environ()
			for want := range strings.FieldsSeq(tt.want) {
				if !slices.Contains(env, want) {
					t.Errorf("the command lacks %s", want)
				}
			}
		})
	}
}
