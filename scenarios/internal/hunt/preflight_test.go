package hunt

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
)

// logged is a subject that logs its name for each run, and its name in upper case for its preflight.
type logged struct {
	name string
	log  *string
	err  error
}

func (l logged) Name() string { return l.name }

func (l logged) Preflight(context.Context) error {
	*l.log += strings.ToUpper(l.name)
	return l.err
}

func (l logged) NewRunner() Runner[Decision] {
	return func(context.Context, Job) (Decision, uint64) {
		*l.log += l.name
		return Continue, 0
	}
}

func TestPreflightsOfAGroupWaitForItsFirstRun(t *testing.T) {
	wrong := errors.New("wrong port")
	for _, tt := range []struct {
		name       string
		sharesTime bool
		time       time.Duration
		err        error
		want       string
	}{
		{"same seeds", false, time.Hour, nil, "ABCabc"},
		{"same seeds with an error", false, time.Hour, wrong, "AB"},
		{"shared time", true, time.Hour, nil, "AaBCcb"},
		{"shared time with an error", true, time.Hour, wrong, "AaB"},
		{"no time for the group", true, -time.Hour, wrong, "AaB"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var log string
			h, _ := huntOf(1,
				Entry[Decision]{Subject: logged{"a", &log, nil}, Weight: 3},
				Entry[Decision]{Subject: logged{"b", &log, tt.err}, Weight: 1, Group: 1},
				Entry[Decision]{Subject: logged{"c", &log, nil}, Weight: 2, Group: 1})
			h.SharesTime = tt.sharesTime
			ctx, cancel := context.WithTimeout(t.Context(), tt.time)
			defer cancel()

			o := h.Run(ctx)
			if log != tt.want || o.Err != tt.err || (o.Err != nil && o.Failed != 1) {
				t.Errorf("the work is %s, want %s; the outcome is %+v", log, tt.want, o)
			}
		})
	}
}
