package collector_test

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A talker is a program whose reporter is connected to collectors.
type talker struct {
	host       *zyretest.Host
	collectors []*zyretest.Host
	node       *zyre.Node
	log        *slog.Logger
}

func startTalker(lan *zyretest.LAN, collectors int) *talker {
	p := new(talker)
	for i := range collectors {
		p.collectors = append(p.collectors, lan.Host("collector"+strings.Repeat("s", i), func(ctx context.Context, _ string) error {
			c := check.Must(collector.Start(ctx, collector.Config{Sink: new(lineCounter), Logger: slog.New(slog.DiscardHandler)}))
			<-ctx.Done()
			return c.Close(context.Background())
		}))
	}
	started := make(chan struct{})
	p.host = lan.Host("program", func(ctx context.Context, _ string) error {
		p.node = check.Must(zyre.Start(ctx, zyre.Config{Discard: true, Logger: slog.New(slog.DiscardHandler)}))
		defer p.node.Close(ctx)
		reporter := zrelog.Attach(p.node, zrelog.Options{})
		defer reporter.Close()
		p.log = slog.New(reporter.Handler(nil))
		close(started)
		<-ctx.Done()
		return nil
	})
	<-started
	time.Sleep(2 * time.Second)
	return p
}

// fillSocket logs more than a socket buffers, but less than would also fill the sender's queue, and lets the sender run.
func (p *talker) fillSocket() {
	for range 350 {
		p.log.Info(longLine)
	}
	time.Sleep(20 * time.Millisecond)
}

// took returns the virtual time of a call.
func took(call func(string, ...any)) time.Duration {
	began := time.Now()
	call(longLine)
	return time.Since(began)
}

func TestOnlyErrorsWaitAndOnlyOnceForAStuckCollector(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		p := startTalker(lan, 2)
		check.Equal(t, "an error while all is well", took(p.log.Error), 0)
		lan.Cut(p.host, p.collectors[1])
		p.fillSocket()
		time.Sleep(time.Second) // A blocked write reports its progress late.
		check.Equal(t, "a warning", took(p.log.Warn), 0)
		check.Equal(t, "the first error", took(p.log.Error), 35*time.Millisecond)
		time.Sleep(4 * time.Second)
		check.Equal(t, "a later error", took(p.log.Error), 0)

		lan.Heal()
		time.Sleep(10 * time.Second)
		lan.Cut(p.host, p.collectors[1])
		p.fillSocket()
		check.Equal(t, "the first error of the next outage", took(p.log.Error), 35*time.Millisecond)
		lan.Heal()
	})
}

func TestAnErrorWaitsUntilTheLinesBeforeItAreWritten(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		p := startTalker(lan, 1)
		lan.SetLink(p.host, p.collectors[0], zyretest.Link{Rate: 100 << 20})
		for range 1000 {
			p.log.Info(longLine)
		}
		// The link needs 10 ms for all of them, and the socket has room for a quarter.
		if wait := took(p.log.Error); wait < 7*time.Millisecond || wait > 15*time.Millisecond {
			t.Errorf("it took %v", wait)
		}
	})
}

func TestAnErrorNeverWaitsUnderTheLockOfANode(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		p := startTalker(lan, 1)
		lan.Cut(p.host, p.collectors[0])
		p.fillSocket()
		var waits []time.Duration
		stop := p.node.Observe(zyre.Observer{Group: func(zyre.EventKind, string) { waits = append(waits, took(p.log.Error)) }})
		check.NoError(t, p.node.Join("pumps"))
		stop()
		check.Equal(t, "in an Observer", waits, []time.Duration{0})
		check.Equal(t, "outside", took(p.log.Error), 35*time.Millisecond)
		lan.Heal()
	})
}

func TestASlowCollectorCostsAtMost50MillisecondsASecond(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		p := startTalker(lan, 1)
		lan.SetLink(p.host, p.collectors[0], zyretest.Link{Rate: 150_000})
		p.fillSocket()
		var loggers sync.WaitGroup
		for range 3 {
			loggers.Go(func() {
				for second := range 5 {
					var waited time.Duration
					for began := time.Now(); time.Since(began) < time.Second; time.Sleep(10 * time.Millisecond) {
						waited += took(p.log.Error)
					}
					if waited > 50*time.Millisecond {
						t.Errorf("waited %v in second %d", waited, second)
					}
				}
			})
		}
		loggers.Wait()
		lan.SetLink(p.host, p.collectors[0], zyretest.Link{})
	})
}

func TestErrorsDoNotWaitForASlowLinkThatKeepsUp(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		p := startTalker(lan, 3)
		for _, c := range p.collectors[1:] {
			lan.SetLink(p.host, c, zyretest.Link{Rate: 8000, Delay: 500 * time.Millisecond})
		}
		for range 20 {
			check.Equal(t, "wait", took(p.log.Error), 0)
			time.Sleep(200 * time.Millisecond)
		}
	})
}
