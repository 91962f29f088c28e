//go:build interop

package interop

import (
	"net"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// gracefulExitTimeout is much shorter than the time after which a silent peer is noticed.
const gracefulExitTimeout = 300 * time.Millisecond

func TestGracefulExitOfZyreJSIsSeenImmediately(t *testing.T) {
	bestOfThree(t, gracefulExitTimeout, func() time.Duration {
		us, z := pair(t, zyre.Config{}, nil)
		defer us.close()
		began := time.Now()
		z.do("stop")
		ev, at := us.await(within(t, stepTimeout), zyre.Exit, z.id)
		t.Logf("EXIT, reason %s", ev.Reason)
		if ev.Lost != 0 {
			t.Errorf("%d messages lost, though none was sent", ev.Lost)
		}
		return at.Sub(began)
	})
}

func TestOurGracefulExitIsSeenByZyreJSImmediately(t *testing.T) {
	bestOfThree(t, gracefulExitTimeout, func() time.Duration {
		us, z := pair(t, zyre.Config{}, nil)
		defer z.kill()
		began := time.Now()
		us.close()
		_, at := z.awaitAt(within(t, stepTimeout), "disconnect", sees(us))
		z.refute("expired")
		return at.Sub(began)
	})
}

func TestMessagesSentBeforeCloseArrive(t *testing.T) {
	us, z := pair(t, zyre.Config{}, nil)
	ctx := within(t, stepTimeout)
	z.do("tally", "peer", us.jsID(), "count", 1000)
	z.await(ctx, "tallying")
	us.flood(ctx, z.id, 1000, 64)
	us.close()
	z.awaitTally(ctx)
}

func TestKilledProcessExitsWithinTwoSeconds(t *testing.T) {
	for _, where := range []host{here, there} {
		t.Run("on "+where.String(), func(t *testing.T) {
			bestOfThree(t, 2*time.Second, func() time.Duration {
				z := loadZyreJS(t, where).start(nil)
				us := startOurs(t, zyre.Config{})
				defer us.close()
				ctx := within(t, stepTimeout)
				met(ctx, us, z)
				began := time.Now()
				z.kill()
				ev, at := us.await(ctx, zyre.Exit, z.id)
				t.Logf("EXIT, reason %s", ev.Reason)
				if _, ok := us.Peer(z.id); ok {
					t.Error("the dead peer is still listed")
				}
				return at.Sub(began)
			})
		})
	}
}

func TestQuietPeersStayAliveOnPings(t *testing.T) {
	// With a beacon every 30 s, only PING and PING-OK keep a peer alive.
	const rarely = 30 * time.Second
	stays := func(t *testing.T, us *ours, z *zyreJS) {
		z.refuteFor(8*time.Second, "expired", "disconnect")
		us.refute(zyre.Exit, z.id)
		ctx := within(t, stepTimeout)
		us.whisper(ctx, z.id, []byte("still here"))
		z.await(ctx, "whisper", sees(us), hears([]byte("still here")))
		z.do("whisper", "peer", us.jsID(), "content", []byte("me too"))
		us.await(ctx, zyre.Whisper, z.id, saying([]byte("me too")))
	}
	t.Run("of ours", func(t *testing.T) {
		us, z := pair(t,
			zyre.Config{Interval: rarely, Evasive: 500 * time.Millisecond, Expired: 5 * time.Second},
			options{"binterval": rarely.Milliseconds()})
		stays(t, us, z)
	})
	t.Run("of zyre.js", func(t *testing.T) {
		us, z := pair(t, zyre.Config{Interval: rarely},
			options{"binterval": rarely.Milliseconds(), "evasive": 500, "expired": 5000})
		stays(t, us, z)
	})
}

func TestZyreJSRestartedOnItsPortEntersAgain(t *testing.T) {
	us, z := pair(t, zyre.Config{}, nil)
	ctx := within(t, stepTimeout)
	next := loadZyreJS(t, there)
	z.kill()
	next.start(nil)
	if next.endpoint != z.endpoint {
		t.Fatalf("the new node is at %s, not at %s", next.endpoint, z.endpoint)
	}
	met(ctx, us, next)
	us.await(ctx, zyre.Exit, z.id)
	us.whisper(ctx, next.id, []byte("welcome"))
	next.await(ctx, "whisper", sees(us), hears([]byte("welcome")))
	next.do("whisper", "peer", us.jsID(), "content", []byte("thanks"))
	us.await(ctx, zyre.Whisper, next.id, saying([]byte("thanks")))
}

func TestWeRestartOnOurPort(t *testing.T) {
	for name, keep := range map[string]bool{"with a new ID": false, "with the same ID": true} {
		t.Run(name, func(t *testing.T) {
			first, z := pair(t, zyre.Config{}, nil)
			cfg := zyre.Config{Listen: portOf(t, first.Endpoints()[0])}
			if keep {
				cfg.ID = first.ID()
			}
			ctx := within(t, stepTimeout)
			first.close()
			z.await(ctx, "disconnect", sees(first))
			us := startOurs(t, cfg)
			if us.Endpoints()[0] != first.Endpoints()[0] {
				t.Fatalf("now at %v, before at %v", us.Endpoints(), first.Endpoints())
			}
			met(ctx, us, z)
			us.whisper(ctx, z.id, []byte("back"))
			z.await(ctx, "whisper", sees(us), hears([]byte("back")))
			z.do("whisper", "peer", us.jsID(), "content", []byte("hello again"))
			us.await(ctx, zyre.Whisper, z.id, saying([]byte("hello again")))
		})
	}
}

// portOf returns the port of an endpoint, in the form of Config.Listen.
func portOf(t *testing.T, endpoint string) string {
	t.Helper()
	_, port, err := net.SplitHostPort(strings.TrimPrefix(endpoint, "tcp://"))
	if err != nil {
		t.Fatal(err)
	}
	return port
}
