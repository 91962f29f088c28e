package fanout

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestANodeThatStartsDuringTheWaitGetsOnlyLaterMessages(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		s.shout(2, 1000)
		bob := s.start("bob", zyre.Config{})
		s.shout(2, 1000)
		bob.want(t, 2, 4) // without a delay
		check.Equal(t, "recipients of all messages", s.AwaitFirst(t.Context(), Group(s.node, "G0")), 1)
		check.NoError(t, s.Finish(t.Context()))
		bob.want(t, 2, 4)
		s.wantWarning("connected late", 0)
	})
}

func TestOnlyAPendingNodeGetsTheMessageDuringWhichItConnects(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		var bob, carol *member
		check.NoError(t, s.Send(t.Context(), Group(s.node, "G0"), 0, func(ctx context.Context, to hooks.Selection) error {
			if to.Has(s.node.ID()) {
				bob = s.add("bob", "bob")
				carol = s.start("carol", zyre.Config{})
			}
			return hooks.Of(s.node).ShoutTo(ctx, to, "G0", []byte("0"))
		}))
		check.NoError(t, s.Finish(t.Context()))
		bob.want(t, 0, 1)
		carol.want(t, 0, 0)
	})
}

func TestARecipientThatRestartsGetsNothingTwice(t *testing.T) {
	for _, cfg := range []zyre.Config{{}, {ID: zyre.ID{0xB0}}} {
		for _, stop := range []func(*zyretest.Host){(*zyretest.Host).Stop, (*zyretest.Host).PowerOff} {
			play(t, 1, func(t *testing.T, s *scene) {
				bob := s.start("bob", cfg)
				s.shout(1, 1000)
				stop(bob.Host)
				bob.Start()
				time.Sleep(3 * time.Second)
				carol := s.add("carol", "carol")
				s.shout(1, 1000)
				bob.want(t, 0, 2)
				carol.want(t, 0, 2)
			})
		}
	}
}

func TestALaterWaitIsForTheMessagesAfterIt(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		s.shout(2, 1000)
		bob := s.start("bob", zyre.Config{}, zyretest.Link{Delay: 200 * time.Millisecond})
		s.Expect(&lookup.Wait{Node: s.node, Time: time.Minute, Scope: waitrule.Known}, func() string { return "" })
		s.shout(2, 1000)
		bob.want(t, 0, 0)
		check.NoError(t, s.Finish(t.Context()))
		bob.want(t, 2, 4)
	})
}

func TestANodeCanBecomePendingUntilTheFirstSend(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		slow := zyretest.Link{Delay: 200 * time.Millisecond}
		bob := s.start("bob", zyre.Config{}, slow)
		s.shout(1, 1000)
		carol := s.start("carol", zyre.Config{}, slow)
		s.shout(1, 1000)
		check.NoError(t, s.Finish(t.Context()))
		bob.want(t, 0, 2)
		carol.want(t, 0, 0)
	})
}

func TestALaterClaimDoesNotReplaceAnIndirectOne(t *testing.T) {
	for hasAnnLeft, first := range map[bool]int{false: 0, true: 2} {
		play(t, 1, func(t *testing.T, s *scene) {
			s.shout(4, 1000)
			if hasAnnLeft {
				s.ann.Stop()
			}
			cfg := zyre.Config{ID: zyre.ID{0xB0}, Leaf: true}
			s.mu.Lock()
			s.claims.leaves = 1
			s.claims.nodes.add(cfg.ID, 3)
			s.mu.Unlock()
			leaf := s.start("leaf", cfg)
			check.NoError(t, s.Finish(t.Context()))
			leaf.want(t, first, 4)
			s.wantWarning(mayHaveRestarted, first/2)
		})
	}
}

func TestHeldMessagesAreNotLost(t *testing.T) {
	for name, end := range map[string]func(context.Context, *scene, *member) error{
		"stop":    func(ctx context.Context, s *scene, _ *member) error { return errors.Join(s.Stop(), ctx.Err()) },
		"flush":   func(ctx context.Context, s *scene, _ *member) error { return s.BeginFlush()(ctx) },
		"whisper": func(ctx context.Context, s *scene, leaf *member) error { return s.CatchUp(ctx, leaf.id) },
		"end of the wait": func(context.Context, *scene, *member) error {
			time.Sleep(time.Second)
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, 1, func(t *testing.T, s *scene) {
				s.shout(2, 1000)
				time.Sleep(8 * time.Second)
				leaf := s.start("leaf", zyre.Config{Leaf: true})
				time.Sleep(1100 * time.Millisecond) // for a beacon
				s.shout(2, 1000)
				leaf.want(t, 0, 0)
				check.NoError(t, end(within(t, 100*time.Millisecond), s, leaf))
				time.Sleep(50 * time.Millisecond)
				leaf.want(t, 2, 4)
			})
		})
	}
}

func TestALeafThatHasAMessageIsNotHeldForAnotherGroup(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		s.shout(2, 1000)
		leaf := meshtest.AddHostWith(s.lan, "leaf", zyre.Config{Leaf: true, Groups: []string{"G0"}}).Mesh.Node()
		time.Sleep(maxHold + 2*time.Second)
		s.shout(2, 1000)
		check.NoError(t, leaf.Join("G1"))
		time.Sleep(time.Second)
		s.mu.Lock()
		defer s.mu.Unlock()
		check.Equal(t, "is held", s.isHeld(leaf.ID()), false)
	})
}

func TestALeafThatConnectsBeforeItsPendingGateway(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile  func(s *scene, leaf *member)
		first, end int
		warning    string
	}{
		"nothing happens":    {func(*scene, *member) {}, 0, 2, ""},
		"a recipient leaves": {func(s *scene, _ *member) { s.ann.Stop() }, 0, 0, mayHaveRestarted},
		"a recipient is EVASIVE": {func(s *scene, _ *member) {
			s.ann.PowerOff()
			time.Sleep(7 * time.Second)
		}, 0, 0, mayHaveRestarted},
		"a recipient recovers": {func(s *scene, _ *member) {
			s.lan.Partition(s.ann.Host)
			time.Sleep(7 * time.Second)
			time.AfterFunc(time.Second, s.lan.Heal)
		}, 0, 2, ""},
		"a newer shout": {func(s *scene, _ *member) { s.shout(2, 1000) }, 0, 4, ""},
		"a newer shout, and a long wait": {func(s *scene, leaf *member) {
			s.shout(1, 1000)
			time.Sleep(maxHold)
			leaf.want(s.t, 2, 3)
		}, 2, 3, wouldReorder},
		"a newer whisper": {func(s *scene, leaf *member) { s.CatchUp(s.t.Context(), leaf.id) }, 0, 0, wouldReorder},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, 1, func(t *testing.T, s *scene) {
				s.shout(2, 1000)
				leaf := s.start("leaf", zyre.Config{Leaf: true})
				time.Sleep(1100 * time.Millisecond) // for a beacon
				leaf.want(t, 0, 0)
				c.meanwhile(s, leaf)
				gateway := s.start("gateway", zyre.Config{ID: s.pendingID()}, zyretest.Link{Delay: 20 * time.Millisecond})
				check.NoError(t, s.Finish(t.Context()))
				gateway.want(t, 0, s.sent)
				leaf.want(t, c.first, c.end)
				s.wantWarning("connected late: "+c.warning, min(len(c.warning), 1))
			})
		})
	}
}
