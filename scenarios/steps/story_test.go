package steps_test

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/steps"
)

func TestOnlyTheMajorityWrites(t *testing.T) {
	steps.Run(t, scenarios.Must("raft/kv/calm"), updateAndDelete)
	steps.Run(t, scenarios.Must("zab/zk/calm"), updateAndDelete)
}

func updateAndDelete(t *testing.T, c *steps.Cluster) {
	c.Must(c.Put("color", "blue"))

	old := c.Leader()
	c.Fault("split leader+1 | rest")
	if err := c.At(old).Put("color", "green"); err == nil {
		t.Error("two of five servers have accepted a write")
	}
	c.Must(c.At(c.Leader()).Delete("color")) // the other three elect a leader

	c.Fault("heal")
	c.Want("color", "")
}

func walk(t *rapid.T, c *steps.Cluster) {
	server := rapid.SampledFrom(c.Servers())
	color := rapid.SampledFrom([]string{"red", "green", "blue"})
	t.Repeat(map[string]func(*rapid.T){
		"put": func(t *rapid.T) {
			value := color.Draw(t, "color")
			c.Go(func() { c.Put("color", value) })
		},
		"get":     func(t *rapid.T) { c.At(server.Draw(t, "server")).Get("color") },
		"split":   func(t *rapid.T) { c.Fault("split leader+1 | rest") },
		"heal":    func(t *rapid.T) { c.Fault("heal") },
		"crash":   func(t *rapid.T) { c.Fault("crash %v", server.Draw(t, "server")) },
		"restart": func(t *rapid.T) { c.Fault("restart all") },
		"sleep":   func(t *rapid.T) { c.Sleep(time.Second) },
	})
}
