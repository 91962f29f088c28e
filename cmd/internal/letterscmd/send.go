package letterscmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

// reassignTimeout is how long a post waits for its box to reassign a name that a new node is using.
const reassignTimeout = 2 * time.Second

// A sender is a post that has the box open itself.
type sender struct {
	*poster
	node *zyre.Node
	mtu  *pathmtu.Watch
}

// send posts the letter if it is not in the box yet, and waits for the response. wait is the timeout
// for the receiver to connect.
func (s *sender) send(ctx context.Context, wait time.Duration) error {
	if err := access.CheckOwnService(ctx, hooks.Guard(s.node), access.Call, s.service(), s.letter.Body); err != nil && s.key == "" {
		return err
	}
	if !s.addressed() {
		if err := s.resolveName(ctx, wait); err != nil {
			return err
		}
	}
	if s.key == "" {
		if err := s.post(ctx); err != nil {
			return err
		}
	}
	isHere := func() bool { return s.isConnected() || s.hasPeerWithName() }
	w := lookup.Wait{Node: s.node, Time: wait, Scope: waitrule.One, Audience: s.audience(), IsHere: isHere}
	_ = w.Run(ctx) // Without a receiver, the letter stays in the box.
	for began := time.Now(); !s.isConnected() && s.hasPeerWithName() && time.Since(began) < reassignTimeout; {
		if clock.Sleep(ctx, PollTime) != nil {
			break
		}
		if err := s.followName(ctx); err != nil {
			return err
		}
	}
	if !s.isConnected() {
		lookup.Warn(s.cmd.ErrOrStderr(), lookup.Unreachable(s.node, w.Audience, "the receiver"))
		return s.printOutcome(s.whyUnavailable() + ": the letter stays in the box")
	}
	if err := s.awaitAnswer(ctx); err != nil {
		return err
	}
	s.checkPath(ctx)
	return s.printOutcome(unacknowledged)
}

// checkPath looks for an MTU black hole if a large letter is still unacknowledged. The letter
// stays in the box, and without a warning the user would not learn that it can never arrive.
func (s *sender) checkPath(ctx context.Context) {
	head, err := s.pending()
	if err != nil || head == nil || head.Size < pathmtu.LargeMessage {
		return // printOutcome reports the error
	}
	peers, _ := s.receivers()
	if peer, ok := s.node.Peer(s.letter.To); ok {
		peers = []zyre.Peer{peer}
	}
	s.mtu.Suspect(peers...)
	s.mtu.Finish(ctx)
}

// awaitAnswer waits until the letter is settled, or until its chain stops making progress.
func (s *sender) awaitAnswer(ctx context.Context) error {
	for ahead := int64(0); ctx.Err() == nil; {
		head, err := s.pending()
		if err != nil || head == nil || head.Seq == ahead {
			return err
		}
		ahead = head.Seq
		short, cancel := whileSending(ctx, s.node, head.Size, s.wait+lookup.ConnectTime(s.node)+s.reconnectWait(head))
		_, _ = s.open.Answer(short, s.key) // The next round reads the outcome.
		cancel()
	}
	return nil
}

// inboxes returns the peers that receive letters.
func (s *sender) inboxes() []zyre.Peer { return s.node.PeersByGroup(naming.ServiceGroup + "inbox") }

// resolveName looks up a name that the box does not know among the peers that receive letters, and
// addresses the letter to the match.
func (s *sender) resolveName(ctx context.Context, wait time.Duration) error {
	isHere := func() bool {
		_, err := lookup.FindNode(s.node, s.inboxes(), s.name)
		return !errors.Is(err, lookup.ErrNoPeer) // An ambiguous name also ends the wait.
	}
	w := lookup.Wait{Node: s.node, Time: wait, Scope: waitrule.Named, Audience: lookup.Called(s.node, s.name), IsHere: isHere}
	if err := w.Run(ctx); err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("stopped while waiting for %s: %w", console.Escape(s.name), err)
	}
	s.addressMember(hooks.Guard(s.node).Policy()) // A peer may have sent a newer roster.
	if s.addressed() {
		return nil
	}
	peer, err := lookup.ResolveNode(ctx, s.node, s.inboxes(), s.name)
	if err == nil {
		s.letter.To = peer.ID
		s.name = ""
		return nil
	}
	if other, missing := lookup.FindPeer(s.node.Peers(), s.name); missing == nil {
		return fmt.Errorf("%s is here, but does not receive letters: start \"zyre inbox\" on that host, or post to the ID %s", console.Escape(other.Name), other.ID)
	}
	return fmt.Errorf("waited %v for a node that can receive letters: %w%s; if this box has never seen the receiver, address it by ID",
		wait, err, lookup.UnreachableHint(s.node, w.Audience))
}

// audience returns the audience of a letter that is addressed.
func (s *sender) audience() waitrule.Audience {
	switch {
	case s.letter.Member != "":
		return lookup.Called(s.node, s.letter.Member)
	case s.name != "": // A new node may have taken over the name.
		return lookup.Called(s.node, s.name)
	case !s.letter.To.IsZero():
		return lookup.Called(s.node, s.letter.To.String())
	}
	return lookup.InGroup(naming.ServiceGroup + s.service())
}

func (s *sender) isConnected() bool {
	if peers, refusal := s.receivers(); s.letter.To.IsZero() || refusal != nil {
		return len(peers) > 0
	}
	_, there := s.node.Peer(s.letter.To)
	return there
}

// hasPeerWithName reports whether a peer with the receiver's name receives letters.
func (s *sender) hasPeerWithName() bool {
	return s.name != "" && slices.ContainsFunc(s.inboxes(), func(p zyre.Peer) bool { return p.Name == s.name })
}

// reconnectWait returns how long the box may wait for a node that may already have handled the letter.
func (s *sender) reconnectWait(head *boxfile.Status) time.Duration {
	if !head.To.IsZero() {
		return 0
	}
	for _, id := range append(head.Doubts, head.Last) {
		if _, there := s.node.Peer(id); !there && !id.IsZero() {
			return boxfile.ReconnectGrace
		}
	}
	return 0
}

// whileSending returns a context with an idle timeout of wait. Outgoing messages reset the timeout
// until about size bytes have been sent, so retries of the letter cannot extend it forever.
func whileSending(ctx context.Context, node *zyre.Node, size int, wait time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	timer := time.AfterFunc(wait, cancel)
	left := size + size/8 // allows for the header of each fragment
	stop := node.Observe(zyre.Observer{Message: func(m zyre.Message) {
		if m.Sent && left > 0 {
			left -= m.Bytes
			timer.Reset(wait)
		}
	}})
	return ctx, func() {
		stop()
		timer.Stop()
		cancel()
	}
}
