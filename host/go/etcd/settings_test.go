package main

import (
	"testing"

	"raftsim"
)

func TestTimeoutsFollowTheScenario(t *testing.T) {
	for _, c := range []struct {
		minUs, heartbeatUs, tickUs  uint64
		electionTick, heartbeatTick int
	}{
		{150_000, 50_000, 50_000, 4, 1},
		{300_000, 50_000, 50_000, 7, 1},
		{200_000, 180_000, 66_667, 4, 2},
		{150_000, 400_000, 50_000, 9, 8},
		{1, 1, 1, 2, 1},
	} {
		config := &raftsim.Config{ElectionTimeoutMinUs: c.minUs, HeartbeatUs: c.heartbeatUs}
		got := libraryConfig(config, options{}, nil)
		if tickUs(config) != c.tickUs || got.ElectionTick != c.electionTick || got.HeartbeatTick != c.heartbeatTick {
			t.Errorf("%+v: got %d us, %d and %d ticks", c, tickUs(config), got.ElectionTick, got.HeartbeatTick)
		}
	}
}
