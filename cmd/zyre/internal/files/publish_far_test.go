package files

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/reach"
)

func TestPublishWaitsForDistantPeers(t *testing.T) {
	const wait, connect = 3 * time.Second, 8 * time.Second
	for name, c := range map[string]struct {
		state     publicationState
		waitGiven bool
		ends      time.Duration
	}{
		"first receiver":  {publicationState{connectTime: connect}, false, connect + wait},
		"second receiver": {publicationState{connectTime: connect, last: content.Stats{Sent: 1}}, false, connect + cli.QuietTime},
		"not entered":     {publicationState{meeting: true}, false, reach.MeetingTime},
		"with --wait":     {publicationState{meeting: true}, true, wait},
	} {
		p := publishJob{groups: []string{""}, wait: wait, waitGiven: c.waitGiven}
		before := p.checkDone(&c.state, c.state.last, c.state.since.Add(c.ends-1))
		then := p.checkDone(&c.state, c.state.last, c.state.since.Add(c.ends))
		if before != nil || then == nil {
			t.Errorf("%s: want the end after %v, got %v before and %v then", name, c.ends, before, then)
		}
	}
}
