package programs

import (
	"fmt"
	"strings"
	"testing"
)

func TestClusterWithRaftIsChecked(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*Cluster)
		want   string
	}{
		{"fixed voters", func(c *Cluster) { c.Formation = &Formation{InOrder: true} }, "joins: false"},
		{"Join", func(c *Cluster) { c.Formation = &Formation{Join: "POST /a"} }, "joins: true"},
		{"Setup", func(c *Cluster) { c.Formation = &Formation{Setup: []string{"POST /add-peer"}} }, "joins: true"},
		{"JoinArgs", func(c *Cluster) { c.Server.JoinArgs = []string{"-new"} }, "joins: true"},
		{"Args", func(c *Cluster) { c.Server.Args = []string{"{others:-join=n1}"} }, "joins: true"},
		{"one server", func(c *Cluster) { c.Sizes = []int{1} }, "want at least 2 servers with Raft"},
		{"a bad name", func(c *Cluster) { c.Raft.Names = map[string]string{"a": "b"} }, "in Raft.Names: unknown name"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := Cluster{Server: Program{Package: "."}, Raft: &Raft{},
				Clients: HTTP{Port: 80, Get: "GET /{key}", Put: "PUT /{key} {value}"}}
			tt.change(&c)
			b, err := c.check()
			got := fmt.Sprint(err)
			if err == nil {
				got = fmt.Sprint("joins: ", b.hasJoins())
			}
			if !strings.HasPrefix(got, tt.want) {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
