package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

// linkDownDurations are how long an interface is down: about a beacon interval, and less and
// more than the time after which a peer expires.
var linkDownDurations = []time.Duration{time.Second, 5 * time.Second, 29 * time.Second, 31 * time.Second, 2 * time.Minute}

// linkScenarios test an interface that goes down and up. Unlike a cut, the host notices that, and loses its
// IPv6 addresses meanwhile.
func linkScenarios() []Scenario {
	var all []Scenario
	for _, length := range linkDownDurations {
		given := "no node reports EXIT"
		if length > expired {
			given = "only that host and its peers report EXIT, and only after 30 s"
		}
		all = append(all, Scenario{
			Name:  fmt.Sprintf("link-down-%gs", length.Seconds()),
			Quick: length == 5*time.Second,
			Takes: length + 5*time.Second,
			About: fmt.Sprintf("an interface is down for %v; %s; the mesh recovers within 3 s", length, given),
			play:  connected(func(ctx context.Context, s *testbed, from time.Duration) error { return linkDown(ctx, s, from, length) }),
		})
	}
	return all
}

func linkDown(ctx context.Context, s *testbed, from, length time.Duration) error {
	victim := s.all[0]
	if err := victim.Down(ctx, eth); err != nil {
		return err
	}
	if err := clock.Sleep(ctx, length); err != nil {
		return err
	}
	if err := victim.Up(ctx, eth); err != nil {
		return err
	}
	err := s.recovered(ctx)
	s.noteExits(from)
	if err != nil {
		return err
	}
	for _, e := range s.exits(from) {
		switch {
		case e.by != victim.place.ID && e.peer != victim.place.ID:
			return fmt.Errorf("%s, although neither interface was down", s.describe(e))
		case e.at < from+expired-interval: // their last contact was shortly before the outage
			return fmt.Errorf("%s, only %v after the interface went down", s.describe(e), e.at-from)
		}
	}
	return nil
}
