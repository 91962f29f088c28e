package fanout

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A member is a host whose node records the numbers that it receives.
type member struct {
	*zyretest.Host
	mu      sync.Mutex
	id      zyre.ID
	numbers []int
}

func (m *member) received() []int {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.numbers)
}

// want checks that m has received the numbers from first to before end.
func (m *member) want(t *testing.T, first, end int) {
	t.Helper()
	got := m.received()
	if len(got) != end-first {
		t.Fatalf("%s has %d messages, want %d", m, len(got), end-first)
	}
	for i, number := range got {
		if number != first+i {
			t.Fatalf("message %d of %s is %d, want %d", i, m, number, first+i)
		}
	}
}

// A scene has a Fanout that expects recipients for 10 s, and the connected member ann.
type scene struct {
	*Fanout
	t        *testing.T
	lan      *zyretest.LAN
	host     *zyretest.Host
	ann      *member
	warnings *clitest.Output
	sent     int
	lastID   zyre.ID
	gate     chan struct{} // if not nil, sends to latecomers block until it is closed
}

func play(t *testing.T, seed uint64, test func(t *testing.T, s *scene)) {
	zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
		own := meshtest.AddHost(lan, "command")
		s := &scene{t: t, lan: lan, host: own.Host, warnings: clitest.NewOutput()}
		s.ann = s.start("ann", zyre.Config{Name: "ann"})
		s.Fanout = New(own.Mesh.Node(), s.warnings)
		silent := func() []hooks.Pending { return make([]hooks.Pending, 1) }
		s.Expect(&lookup.Wait{Node: s.node, Time: time.Minute, Scope: waitrule.Known, Unready: silent}, func() string { return "left out" })
		defer func() { check.NoError(t, s.Stop()) }()
		test(t, s)
	})
}

// expectNode makes f behave as if a node had been pending before the first message.
func expectNode(f *Fanout, id zyre.ID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.claims.expect(view{pending: pending{{ID: id}}}, 1)
}

// pendingID returns a new ID that was pending before the first message.
func (s *scene) pendingID() zyre.ID {
	s.lastID[0]++
	expectNode(s.Fanout, s.lastID)
	return s.lastID
}

// add is like start for a node that was pending.
func (s *scene) add(host, name string) *member {
	return s.start(host, zyre.Config{ID: s.pendingID(), Name: name})
}

// start starts a member of the groups G0 and G1, and gives it time to connect, unless there is a slow link to it.
func (s *scene) start(host string, cfg zyre.Config, slow ...zyretest.Link) *member {
	cfg.Groups = []string{"G0", "G1"}
	m := new(member)
	m.Host = s.lan.Host(host, func(ctx context.Context, _ string) error {
		node, err := zyre.Start(ctx, cfg)
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		m.id = node.ID()
		for {
			ev, err := node.Recv(ctx)
			if err != nil {
				return nil
			}
			if ev.Kind == zyre.Shout {
				m.mu.Lock()
				m.numbers = append(m.numbers, check.Must(strconv.Atoi(string(ev.Frames[0]))))
				m.mu.Unlock()
			}
		}
	})
	for _, link := range slow {
		s.lan.SetLink(s.host, m.Host, link)
	}
	time.Sleep(50 * time.Millisecond)
	return m
}

// try shouts the next number to one of the groups, as a message that costs that many bytes to keep.
func (s *scene) try(ctx context.Context, cost int) error {
	group := fmt.Sprint("G", s.sent%2)
	text := []byte(strconv.Itoa(s.sent))
	s.sent++
	return s.Send(ctx, Group(s.node, group), cost-messageOverhead, func(ctx context.Context, to hooks.Selection) error {
		if s.gate != nil && !to.Has(s.node.ID()) {
			select {
			case <-s.gate:
			case <-ctx.Done():
			}
		}
		return hooks.Of(s.node).ShoutTo(ctx, to, group, text)
	})
}

// shout sends messages, none of which may block, and gives them time to arrive.
func (s *scene) shout(count, cost int) {
	s.t.Helper()
	for range count {
		check.NoError(s.t, s.try(within(s.t, time.Millisecond), cost))
	}
	time.Sleep(50 * time.Millisecond)
}

func (s *scene) wantWarning(text string, count int) {
	s.t.Helper()
	if strings.Count(s.warnings.String(), text) != count {
		s.t.Errorf("want %q %d times in %q", text, count, s.warnings)
	}
}

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func TestMembersThatArriveDuringAStreamGetAllOfIt(t *testing.T) {
	for seed := range uint64(5) {
		play(t, seed+1, func(t *testing.T, s *scene) {
			random := rand.New(rand.NewPCG(seed, 0))
			var stream sync.WaitGroup
			stream.Go(func() {
				for range 400 { // It outlasts the wait.
					if err := s.try(t.Context(), 1000); err != nil {
						t.Error(err)
					}
					time.Sleep(30 * time.Millisecond)
				}
			})
			members := []*member{s.ann}
			for i := range 4 {
				time.Sleep(time.Duration(random.IntN(2000)) * time.Millisecond)
				members = append(members, s.add(fmt.Sprint("late", i), ""))
				s.lan.SetLink(s.host, members[i].Host, zyretest.Link{Delay: 100 * time.Millisecond, Loss: 0.1})
			}
			stream.Wait()
			tooLate := s.add("last", "")
			check.NoError(t, s.Finish(t.Context()))
			check.NoError(t, s.node.Flush(t.Context()))
			time.Sleep(time.Second)
			for _, m := range members {
				m.want(t, 0, 400)
			}
			tooLate.want(t, 0, 0)
			s.wantWarning("warning", 1)
		})
	}
}

func TestOnlyTheNewestMessagesAreKept(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		s.shout(4, maxKept/4)
		s.add("bob", "bob").want(t, 0, 4)
		s.wantWarning("warning", 0)
		s.shout(1, messageOverhead)
		s.add("carol", "carol").want(t, 1, 5)
		s.wantWarning("too late for the first 1 message", 1)
		s.shout(1, maxKept+1)
		s.add("dave", "dave").want(t, 5, 6)
		s.ann.want(t, 0, 6)
	})
}

func TestAStuckLatecomerDelaysNobodyUntilItsQueueIsFull(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		s.gate = make(chan struct{})
		s.shout(4, maxKept/4)
		bob := s.add("bob", "bob")
		s.shout(2, maxKept/4)
		time.Sleep(11 * time.Second) // He stays behind after the wait.
		carol := s.add("carol", "carol")
		s.shout(3, maxKept/4)
		s.ann.want(t, 0, 9)
		carol.want(t, 6, 9)
		check.NoError(t, s.CatchUp(within(t, time.Second), s.ann.id))
		check.NoError(t, s.Send(within(t, time.Second), Group(s.node, "other"), 0, func(context.Context, hooks.Selection) error { return nil }))
		for name, err := range map[string]error{
			"Send":    s.try(within(t, time.Second), maxKept/4),
			"CatchUp": s.CatchUp(within(t, time.Second), bob.id),
			"flush":   s.BeginFlush()(within(t, time.Second)),
		} {
			if !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("%s has returned %v while bob is behind", name, err)
			}
		}
		flush := s.BeginFlush()
		close(s.gate)
		check.NoError(t, flush(within(t, time.Second)))
		time.Sleep(time.Millisecond)
		bob.want(t, 0, 9)
	})
}

func TestStoppingFailsIfALatecomerIsBehind(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		s.gate = make(chan struct{})
		s.shout(2, 1000)
		s.add("bob", "bob")
		err := s.Finish(within(t, time.Second))
		if !errors.Is(err, errStopped) || !strings.Contains(err.Error(), "2 messages to bob") {
			t.Errorf("got %v", err)
		}
		s.wantWarning("left out", 1)
	})
}

func TestAFailedMessageIsNotKept(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		if s.try(within(t, 0), 1000) == nil {
			t.Error("an expired context was ignored")
		}
		s.shout(1, 1000)
		s.add("bob", "bob").want(t, 1, 2)
	})
}

func TestAWhisperReachesLateNodesOnlyIfTheyAreAuthenticated(t *testing.T) {
	mesh := meshtest.NewRoster(t, "", "bob")
	for name, want := range map[string]int32{"bob": 2, "claimed": 1} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			cfg := mesh.Config("bob")
			meshtest.AddHostWith(lan, name, cfg)
			node := meshtest.AddHostWith(lan, "command", mesh.Config(meshtest.Owner)).Mesh.Node()
			w := &lookup.Wait{Node: node, Time: time.Minute}
			found := check.Must(lookup.AwaitReaders(t.Context(), w, console.NewPrinter(io.Discard, false), name))
			w.Audience = func(*hooks.Pending) waitrule.Match { return waitrule.Yes }
			w.Unready = func() []hooks.Pending { return make([]hooks.Pending, 1) }
			f := New(node, io.Discard)
			f.Expect(w, func() string { return "" })
			var whispers atomic.Int32
			check.NoError(t, f.Whisper(t.Context(), name, found, 0, func(context.Context, zyre.Peer) error {
				whispers.Add(1)
				return nil
			}))
			cfg.Name = name
			cfg.ID = zyre.ID{1}
			expectNode(f, cfg.ID)
			lan.Host("second", func(ctx context.Context, _ string) error {
				second := check.Must(zyre.Start(ctx, cfg))
				<-ctx.Done()
				return second.Close(ctx)
			})
			check.NoError(t, f.Finish(t.Context()))
			if got := whispers.Load(); got != want {
				t.Errorf("%d whispers to %s, want %d", got, name, want)
			}
		})
	}
}

func TestALatecomerThatLeavesIsNamedAndFailsAFlush(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		s.gate = make(chan struct{})
		s.shout(4, 1000)
		bob := s.add("bob", "bob")
		flush := s.BeginFlush()
		bob.Stop()
		time.Sleep(time.Second)
		close(s.gate)
		if err := flush(t.Context()); !errors.Is(err, zyre.ErrUnconfirmed) {
			t.Errorf("the flush has returned %v", err)
		}
		check.NoError(t, s.Finish(t.Context()))
		s.wantWarning("has left again", 1)
	})
}

func TestTooManyAudiencesCauseOneWarning(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		for i := range maxAudiences + 2 {
			check.NoError(t, s.Send(t.Context(), Group(s.node, strconv.Itoa(i)), 0, func(_ context.Context, to hooks.Selection) error {
				if isKept := to != nil; isKept != (i < maxAudiences) {
					t.Errorf("the message for audience %d is kept: %t", i, isKept)
				}
				return nil
			}))
		}
		s.wantWarning("first 1024 groups", 1)
	})
}

func TestFinishReturnsWhenTheLastLatecomerHasCaughtUp(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		s.gate = make(chan struct{})
		s.shout(2, 1000)
		s.add("bob", "bob")
		began := time.Now()
		time.AfterFunc(15*time.Second, func() { close(s.gate) })
		check.NoError(t, s.Finish(within(t, time.Minute)))
		check.Equal(t, "duration", time.Since(began), 15*time.Second)
	})
}

func TestAwaitFirstEndsWithTheFirstRecipientOrWithTheWait(t *testing.T) {
	play(t, 1, func(t *testing.T, s *scene) {
		bob := meshtest.AddHost(s.lan, "bob").Mesh.Node()
		time.AfterFunc(time.Second, func() { check.NoError(t, bob.Join("late")) })
		check.Equal(t, "late members", s.AwaitFirst(t.Context(), Group(s.node, "late")), 1)
		check.Equal(t, "expects more", s.IsExpecting(), true)
		check.Equal(t, "other members", s.AwaitFirst(t.Context(), Group(s.node, "empty")), 0)
		check.Equal(t, "expects more", s.IsExpecting(), false)
	})
}
