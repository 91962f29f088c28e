package publishcmd

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
)

func TestPublishWaitsForDistantPeers(t *testing.T) {
	const wait, connect = 3 * time.Second, 8 * time.Second
	for name, c := range map[string]struct {
		state publicationState
		ends  time.Duration
	}{
		"first receiver":  {publicationState{connectTime: connect}, connect + wait},
		"second receiver": {publicationState{connectTime: connect, last: content.Stats{Sent: 1}}, connect + lookup.QuietTime},
	} {
		p := publishJob{groups: []string{""}, wait: wait}
		before := p.checkDone(&c.state, c.state.last, c.state.since.Add(c.ends-1))
		then := p.checkDone(&c.state, c.state.last, c.state.since.Add(c.ends))
		if before != nil || then == nil {
			t.Errorf("%s: want the end after %v, got %v before and %v then", name, c.ends, before, then)
		}
		c.state.meeting = true
		if err := p.checkDone(&c.state, c.state.last, c.state.since.Add(c.ends)); err != nil {
			t.Errorf("%s: the command ends while it meets peers: %v", name, err)
		}
	}
}
