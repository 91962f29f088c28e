package pipe

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
)

const (
	// defaultWait is how long a call waits for its service. Other requests wait for their peers only
	// during the first defaultWait of the session, while discovery may be incomplete.
	defaultWait = 3 * time.Second
	// maxAwaitedRoles limits awaitedRoles. Further roles wait only for their first recipient.
	maxAwaitedRoles = 1024
)

// recipients describes the peers that a request is for. The fields are those of lookup.Wait.
type recipients struct {
	role     string // identifies them, and describes them in a warning
	scope    lookup.Scope
	audience lookup.Audience
	isHere   func() bool
}

func (s *session) membersOf(group string) recipients {
	isHere := func() bool { return len(s.node.PeersByGroup(group)) > 0 }
	return recipients{fmt.Sprintf("in group %q", group), lookup.All, lookup.InGroup(group), isHere}
}

func (s *session) called(who string, scope lookup.Scope, isHere func() bool) recipients {
	return recipients{fmt.Sprintf("called %q", who), scope, lookup.Called(s.node, who), isHere}
}

// awaitedRoles records for which recipients a session has completed its initial discovery. The zero value is
// empty and safe for concurrent use.
type awaitedRoles struct {
	mu    sync.Mutex
	roles map[string]bool
}

// add records a role, and reports whether it is new.
func (a *awaitedRoles) add(role string) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.roles[role] || len(a.roles) == maxAwaitedRoles {
		return false
	}
	if a.roles == nil {
		a.roles = map[string]bool{}
	}
	a.roles[role] = true
	return true
}

// awaitPeers waits for a recipient, or until the wait expires, which is not an error. The first time it has one
// in that role, it also waits for the others, so that an early shout reaches every member and not only the
// first one discovered. That wait counts from the start of the session, so all roles share its limit.
func (s *session) awaitPeers(ctx context.Context, wait *seconds, to recipients) error {
	limit := s.waitLimit(wait)
	if limit <= 0 {
		return nil
	}
	first := lookup.Wait{Node: s.node, Time: limit, Scope: lookup.One, Audience: to.audience, IsHere: to.isHere}
	if err := errors.Join(first.Run(ctx), ctx.Err()); err != nil {
		return err
	}
	isFound := to.isHere()
	if isFound && !s.awaited.add(to.role) {
		return nil
	}
	if isFound {
		others := lookup.Wait{Node: s.node, Time: limit, Scope: to.scope, Audience: to.audience, Since: s.began}
		if wait == nil {
			others.Time = defaultWait
		}
		if err := errors.Join(others.Run(ctx), ctx.Err()); err != nil {
			return err
		}
	}
	if !isFound || to.scope == lookup.All {
		lookup.Warn(s.rawStderr, lookup.Unreachable(s.node, to.audience, to.role))
	}
	return nil
}

// waitLimit returns how long a request with that "wait" parameter waits for its receiver.
func (s *session) waitLimit(wait *seconds) time.Duration {
	if wait != nil {
		return time.Duration(*wait)
	}
	if lookup.ExpectsLeaves(s.node) {
		return max(defaultWait-time.Since(s.began), lookup.QuietTime) // which package lookup extends
	}
	return defaultWait - time.Since(s.began)
}
