//go:build expensive && nightly

package services_test

import "testing"

func TestHealthyServersPassBeyondTheSample(t *testing.T) { testHealthyServers(t, false) }

func TestWindowAllowsRecentLossesOnlyInAllScenarios(t *testing.T) { testWindows(t, false) }
