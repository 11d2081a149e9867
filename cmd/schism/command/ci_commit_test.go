//go:build unix

package command

import (
	"strings"
	"testing"

	"schism/scenarios"
)

func TestCommitIsThatOfTheTestedCode(t *testing.T) {
	repository := t.TempDir()
	head := strings.TrimSpace(expect(t, repository, "git init -q . && git -c user.name=a -c user.email=a@example.com "+
		"-c commit.gpgsign=false commit -q --allow-empty -m first && git rev-parse HEAD", 0))
	t.Setenv("GITHUB_SHA", "")
	tests := []struct {
		name, dir, ofBinary string
		isProgram           bool
		parent              *program
		want                string
	}{
		{"machines", repository, "built", false, nil, "built"},
		{"machines under go run", repository, "", false, nil, head},
		{"programs", repository, "built", true, nil, head},
		{"programs without Git", "/", "built", true, nil, "built"},
		{"node", repository, "built", true, new(program), head},
		{"node without Git", "/", "built", true, new(program), ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Chdir(tt.dir)
			s := dictated("a", new("valid"))
			s.System.Protocol.Goroutines = tt.isProgram
			g := &guard{program: &program{parent: tt.parent}, chosen: scenarios.Table{s}}
			if got := g.commitOf("", tt.ofBinary); got != tt.want {
				t.Errorf("got the commit %q, want %q", got, tt.want)
			}
		})
	}
}
