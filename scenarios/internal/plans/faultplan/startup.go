package faultplan

import (
	"time"

	"schism/nemesis"
)

// Startup returns the template with crashes while a cluster forms. They end after a sixth of the time that it has for
// that, which leaves it most of its time.
func Startup(within time.Duration) Template {
	t := CrashStorm.Named("startup", "Servers crash and lose power while the cluster forms, before any client begins")
	t.HealAt, t.DuringStartup = within/6, true
	config := nemesis.CrashStormConfig{Until: t.HealAt}
	if t.HealAt < shortStorm {
		// The default times suit a storm of 5 s, which a cluster with the default of 30 s has. These keep the ratios.
		part := func(percent time.Duration) time.Duration {
			return max(time.Millisecond, (t.HealAt * percent / 100).Truncate(time.Millisecond))
		}
		config.Margin = part(20)
		config.DownMin, config.DownMax = part(1), part(60)
		config.UpMin, config.UpMax = part(2), part(60)
	}
	t.Plan = nemesis.CrashStorm(config)
	return t
}

// shortStorm is the length below which the default times of [nemesis.CrashStorm] leave room for hardly any crash.
const shortStorm = 2 * time.Second
