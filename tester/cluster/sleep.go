package cluster

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zyre"
)

// sleepScenarios test peers that are alive but silent.
func sleepScenarios() []Scenario {
	return []Scenario{
		{
			Name: "suspend", Quick: true, Takes: 25 * time.Second, play: connected(suspendShort),
			About: "a host's process is suspended for 20 s (SIGSTOP); no node reports EXIT, and all can reach it within 3 s after it resumes",
		},
		{
			Name: "suspend-long", Takes: 45 * time.Second, play: connected(suspendLong),
			About: "a host's process is suspended for 38 s; all others report EXIT with reason expired, and reconnect within 3 s after it resumes",
		},
		{
			Name: "idle", Takes: 2*time.Minute + 5*time.Second, play: connected(idle, withoutTalk),
			About: "no application sends anything for two minutes; no node reports EVASIVE or EXIT, or sends a peer more than one PING per evasive interval",
		},
		{
			Name: "loss", Quick: true, Takes: 35 * time.Second, play: connected(loss),
			About: "5 % of packets are lost for 30 s; no node reports EXIT, and no message is missing",
		},
		{
			Name: "deaf-application", Takes: 15 * time.Second, play: connected(stalledApplication),
			About: "an application doesn't call Recv for 10 s while all others send; no node reports EXIT, and the application then gets all messages",
		},
	}
}

func suspendShort(ctx context.Context, s *testbed, from time.Duration) error {
	if err := s.all[0].suspend(ctx, 20*time.Second); err != nil {
		return err
	}
	if err := s.recovered(ctx); err != nil {
		return err
	}
	return s.noExit(from)
}

func suspendLong(ctx context.Context, s *testbed, from time.Duration) error {
	if err := s.all[0].suspend(ctx, surelyExpired); err != nil {
		return err
	}
	sleeper := s.all[0].place.ID
	gone := 0
	for _, e := range s.exits(from) {
		switch {
		case e.by == sleeper:
		case e.peer != sleeper:
			return fmt.Errorf("%s, although neither was suspended", s.describe(e))
		case e.reason != "expired":
			return fmt.Errorf("%s: expected reason expired", s.describe(e))
		default:
			gone++
		}
	}
	if want := len(s.all) - 1; gone != want {
		return fmt.Errorf("only %d of %d hosts reported EXIT for the suspended host", gone, want)
	}
	return s.recovered(ctx)
}

// suspend stops the process of a host for a time.
func (h *host) suspend(ctx context.Context, length time.Duration) error {
	if err := h.proc.Suspend(); err != nil {
		return err
	}
	sleepErr := clock.Sleep(ctx, length)
	wakeErr := h.proc.Wake() // A canceled run must not leave the process stopped.
	return cmp.Or(sleepErr, wakeErr)
}

func idle(ctx context.Context, s *testbed, from time.Duration) error {
	hosts := s.all
	before, err := s.sent(ctx, hosts)
	if err != nil {
		return err
	}
	if err := clock.Sleep(ctx, idleTime); err != nil {
		return err
	}
	after, err := s.sent(ctx, hosts)
	if err != nil {
		return err
	}
	// Idle nodes only send PING and PING-OK.
	each := float64(after-before) / float64(len(hosts)*(len(hosts)-1)) / float64(idleTime/evasive)
	s.note("messages to each peer per evasive interval", fmt.Sprintf("%.2f", each))
	if each > 2 {
		return fmt.Errorf("idle nodes sent %.2f messages to each peer in %v: expected at most one PING and one reply", each, evasive)
	}
	if all := s.observationsOf(from, history.Evasive, history.Silent); len(all) > 0 {
		return fmt.Errorf("%d EVASIVE or SILENT events among idle peers, the first: %s", len(all), s.describe(all[0]))
	}
	if err := s.noExit(from); err != nil {
		return err
	}
	_, err = s.reachAll(ctx, recoveryTimeout, hosts...)
	return err
}

const (
	idleTime = 2 * time.Minute
	evasive  = 5 * time.Second // when a silent peer gets a PING: the default of zyre.Config
)

// sent returns how many messages all nodes have sent.
func (s *testbed) sent(ctx context.Context, hosts []*host) (n uint64, err error) {
	for _, h := range hosts {
		var st zyre.Stats
		if err := h.proc.Do(ctx, actor.Ask{Do: actor.Stats, Name: h.spec.Name}, &st); err != nil {
			return 0, err
		}
		n += st.Sent
	}
	return n, nil
}

func loss(ctx context.Context, s *testbed, from time.Duration) error {
	if err := s.lab.Lose(ctx, 50); err != nil {
		return err
	}
	if err := clock.Sleep(ctx, 30*time.Second); err != nil {
		return err
	}
	if err := s.noExit(from); err != nil {
		return err
	}
	return s.recover(ctx)
}

func stalledApplication(ctx context.Context, s *testbed, from time.Duration) error {
	deaf := s.all[0]
	if err := deaf.proc.Do(ctx, actor.Ask{Do: actor.Pause, Name: deaf.spec.Name}, nil); err != nil {
		return err
	}
	if err := clock.Sleep(ctx, 10*time.Second); err != nil {
		return err
	}
	if err := deaf.proc.Do(ctx, actor.Ask{Do: actor.Resume, Name: deaf.spec.Name}, nil); err != nil {
		return err
	}
	if err := s.recovered(ctx); err != nil {
		return err
	}
	return s.noExit(from)
}
