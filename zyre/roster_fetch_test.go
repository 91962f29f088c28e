package zyre

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// stalledFetch is a roster with a budget for one endpoint, and a transport whose dials never finish.
type stalledFetch struct {
	access.Source
	transport
	allowed zre.Endpoint
	dialed  []zre.Endpoint
}

func (s *stalledFetch) BeginFetch(_ curve.Key, at zre.Endpoint) (link.Credentials, func()) {
	if at != s.allowed {
		return nil, nil
	}
	return struct{ link.Credentials }{}, func() {}
}

func (s *stalledFetch) dial(ctx context.Context, eps []zre.Endpoint, _ link.Config) (*link.Conn, error) {
	s.dialed = append(s.dialed, eps...)
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestARosterFetchIsChargedPerEndpointAndEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d mailboxDial
		for _, text := range []string{"tcp://127.0.0.1:1", "tcp://127.0.0.2:1"} {
			d.Endpoints = append(d.Endpoints, check.Must(zre.ParseEndpoint(text)))
		}
		for _, allowed := range d.Endpoints {
			s := &stalledFetch{allowed: allowed}
			n := &Node{isLeaf: true, transport: s, auth: &authorizer{list: s}, dials: dialer{ctx: t.Context()}}
			began := time.Now()
			n.fetchRoster(&d)
			n.life.work.Wait()
			check.Equal(t, "the virtual duration", time.Since(began), rosterFetchTimeout)
			check.Equal(t, "dials", len(s.dialed), 1)
			check.Equal(t, "the endpoint", s.dialed[0], allowed)
		}
	})
}
