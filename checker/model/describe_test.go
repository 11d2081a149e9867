package model

import "testing"

func TestDescribeQuotesValuesThatCouldBeMisread(t *testing.T) {
	tests := []struct {
		reply Reply
		want  string
	}{
		{Reply{}, `nothing`},
		{Reply{Value: "nothing"}, `"nothing"`},
		{Reply{Value: "[a\nb"}, `[a\nb`},
		{Reply{Values: []string{"a", "b c", "d\n"}}, `[a "b c" "d\n"]`},
	}
	for _, test := range tests {
		t.Run(test.want, func(t *testing.T) {
			if got := Describe(&Request{Do: "read"}, &test.reply); got != "read -> "+test.want {
				t.Errorf("got %s", got)
			}
		})
	}
}
