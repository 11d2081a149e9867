package harness

import "testing"

func TestOnlyTheSpellingOfAFlagIsNoChange(t *testing.T) {
	for _, tt := range []struct {
		saved, now string
		isSame     bool
	}{
		{`["--config=c.toml" "-peers=a=b"]`, `["--config" "c.toml" "-peers" "a=b"]`, true},
		{`["--config=c.toml"]`, `["--config" "d.toml"]`, false},
		{`["-sync=false"]`, `["-sync" "false"]`, false},
		{`["mode=fast"]`, `["mode" "fast"]`, false},
	} {
		c := &Case{Scenario: new(Scenario), arguments: "Server " + tt.saved}
		c.Scenario.System.Protocol.Deployment.Arguments = "Server " + tt.now
		rigWant(t, tt.saved+" and "+tt.now, c.ChangedArguments() == "", tt.isSame)
	}
}
