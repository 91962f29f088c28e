package publish

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var interruptions = map[string]func(*zyretest.Host){
	"stop": (*zyretest.Host).Stop, "kill": (*zyretest.Host).Kill, "power cut": (*zyretest.Host).PowerOff,
}

var slowLink = zyretest.Link{Rate: 20_000}

// sendSlowly starts a transfer that takes 100 s, and returns after 70 s.
func (s *publishScene) sendSlowly() (p, nas *sceneHost, text string) {
	text = randomText(1, 2_000_000)
	s.write("film", text)
	nas = s.start("nas", "receive DIR")
	p = s.start("p", "publish SRC --to nas")
	s.lan.SetLink(p.Host, nas.Host, slowLink)
	time.Sleep(70 * time.Second)
	check.Equal(s.t, "the size of the copy before the interruption", len(nas.read("film")), 0)
	return p, nas, text
}

// The command returns at another endpoint. With a new ID, the rest would take 132 s after a power cut.
func TestPublishToResumesAfterItsRestart(t *testing.T) {
	for name, interrupt := range interruptions {
		t.Run(name, func(t *testing.T) {
			playPublish(t, 1, func(t *testing.T, s *publishScene) {
				p, nas, text := s.sendSlowly()
				interrupt(p.Host)
				p.exit(t) // A simulated program holds its locks until its deferred code has run.
				start := time.Now()
				again := s.start("again", "publish SRC --to nas")
				s.lan.SetLink(again.Host, nas.Host, slowLink)
				again.wantExit(t, 0, "received by nas")
				if took := time.Since(start); took > 45*time.Second {
					t.Errorf("the rest took %v:\n%s\n%s", took, again.output, nas.output)
				}
				check.Equal(t, "the copy is complete", nas.read("film") == text, true)
			})
		})
	}
}

func TestPublishToWaitsForAReceiverThatRestarts(t *testing.T) {
	for name, interrupt := range interruptions {
		t.Run(name, func(t *testing.T) {
			playPublish(t, 1, func(t *testing.T, s *publishScene) {
				p, nas, text := s.sendSlowly()
				interrupt(nas.Host)
				time.Sleep(5 * time.Second)
				nas.Start()
				p.wantExit(t, 0, "received by nas")
				check.Equal(t, "the copy is complete", nas.read("film") == text, true)
			})
		})
	}
}

// serveOffers runs a receiver nas whose handler only pretends to fetch the files.
func (s *publishScene) serveOffers(h service.Handler) {
	s.lan.Host("nas", func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{Name: "nas", Discard: true}))
		defer node.Close(ctx)
		mesh := check.Must(service.Attach(node, service.Options{}))
		defer mesh.Close(ctx)
		check.Must(mesh.Serve(content.OfferService, h))
		<-ctx.Done()
		return nil
	})
}

func TestPublishToRetriesUntilAnOfferIsAcceptedOrRejected(t *testing.T) {
	for last, want := range map[error]int{nil: 0, service.Fail(400, "no"): 1, service.Fail(499, "no"): 1} {
		playPublish(t, 1, func(t *testing.T, s *publishScene) {
			s.write("f", "x")
			answers := []error{service.ErrBusy, service.Fail(500, "disk error"), service.Fail(408, "late"), last}
			var calls atomic.Int64
			s.serveOffers(func(context.Context, *service.Request) ([]byte, error) { return nil, answers[calls.Add(1)-1] })
			p := s.start("p", "publish SRC --to nas")
			p.wantExit(t, want, "disk error")
			p.wantText(t, "rejected run/f: no", last != nil)
			check.Equal(t, "calls", int(calls.Load()), len(answers))
		})
	}
}

func TestPublishToContinuesSoonAfterItsReceiverWasBusy(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "x")
		ready := time.Now().Add(time.Minute)
		s.serveOffers(func(context.Context, *service.Request) ([]byte, error) {
			if time.Now().Before(ready) {
				return nil, service.ErrBusy
			}
			return nil, nil
		})
		p := s.start("p", "publish SRC --to nas")
		p.wantExit(t, 0)
		p.wantText(t, "WARN", false)
		if late := time.Since(ready); late > 3*time.Second {
			t.Errorf("the file was accepted %v late", late)
		}
	})
}

func TestPublishToOffersFilesConcurrently(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.writeMany(100)
		var calls atomic.Int64
		s.serveOffers(func(_ context.Context, r *service.Request) ([]byte, error) {
			calls.Add(1)
			time.Sleep(10 * time.Second)
			if strings.Contains(string(r.Body), `"run/f70"`) {
				return nil, service.Fail(409, "no")
			}
			return nil, nil
		})
		p := s.start("p", "publish SRC --to nas")
		p.wantExit(t, 1, "rejected run/f70: no")
		check.Equal(t, "rejections", strings.Count(p.output.String(), "rejected"), 1)
		check.Equal(t, "offers", calls.Load(), 100)
	})
}

func TestPublishToNeedsNoConfigurationDirectory(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "x")
		s.start("nas", "receive DIR")
		hosttest.WriteFile(t, filepath.Join(check.Must(os.UserConfigDir()), "zyre"), "not a directory")
		s.start("p", "publish SRC --to nas").wantExit(t, 0, "temporary node ID")
	})
}

func TestConcurrentCommandsClaimDifferentIDs(t *testing.T) {
	hosttest.NewHome(t)
	first, lock, err := claimID()
	check.NoError(t, err)
	second, otherLock, err := claimID()
	check.NoError(t, errors.Join(err, lock.Close()))
	again, lock, err := claimID()
	check.NoError(t, errors.Join(err, lock.Close(), otherLock.Close()))
	if first == second || again != first {
		t.Errorf("the IDs are %s and %s, and %s once the first is free", first, second, again)
	}
}
