package zyre

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// halfHandshake returns what a CURVE client sends before it has heard anything: the
// greeting of ZMTP 3.0, and a valid HELLO.
func halfHandshake(t *testing.T, server curve.Key) []byte {
	t.Helper()
	c, err := curve.NewClient(newCert(t), server, rand.Reader)
	send(t, err)
	hello, err := c.Hello(nil)
	send(t, err)
	b := opening(nil)[:64]
	copy(b[12:], "CURVE")
	b = append(b, 4, byte(1+len(curve.CmdHello)+len(hello)), byte(len(curve.CmdHello)))
	return append(append(b, curve.CmdHello...), hello...)
}

// Ten thousand clients that know the node's public key stop after WELCOME. Each costs CPU time and
// a handshake slot until its timeout. The node serves its peers meanwhile, and accepts new ones.
func TestHalfOpenHandshakesDoNotAffectPeers(t *testing.T) {
	long.Only(t)
	const attacks, parallel = 10_000, 200
	cfg := loopbackConfig(t)
	cfg.Security = &Security{Allow: AllowAny}
	alice, bob := pair(t, cfg)
	half := halfHandshake(t, alice.auth.cert.PublicKey())
	target := strings.TrimPrefix(alice.Endpoints()[0], "tcp://")
	before := medianTrip(t, alice, bob, func(n int) bool { return n < 300 })

	var attackers sync.WaitGroup
	var welcomed, left atomic.Int64
	left.Store(attacks)
	for range parallel {
		attackers.Go(func() {
			for left.Add(-1) >= 0 {
				c, err := net.Dial("tcp", target)
				if errors.Is(err, syscall.ECONNRESET) {
					continue // the node has pushed it out before this goroutine ran again
				}
				if err != nil {
					t.Error(err)
					return
				}
				_, _ = c.Write(half)
				got, _ := io.ReadAll(c) // until the node closes the connection
				if bytes.Contains(got, []byte("\x07WELCOME")) {
					welcomed.Add(1)
				}
				_ = c.Close()
			}
		})
	}
	served := 0
	during := medianTrip(t, alice, bob, func(n int) bool {
		served = n
		return left.Load() > attacks/4
	})
	carol := startReal(t, Config{Name: "carol", Interface: "lo", BeaconPort: cfg.BeaconPort, Security: cfg.Security})
	awaitConnected(t, carol, alice)
	roundTrip(t, carol, alice)
	inTime := left.Load() > 0
	attackers.Wait()
	s := alice.Stats()
	t.Logf("a round trip took %v, and %v during the attack, of %d; %d attackers had WELCOME; carol came in before its end: %v; %+v",
		before, during, served, welcomed.Load(), inTime, s)
	if served < 100 || during > 100*time.Millisecond || s.Peers != 2 || welcomed.Load() < attacks/10 || s.PushedOut+s.TimedOut < attacks-1 {
		t.Errorf("%d round trips of %v meanwhile, %d had WELCOME, %+v", served, during, welcomed.Load(), s)
	}
}

// medianTrip makes round trips while on returns true, and returns their median. n is the
// number of trips so far.
func medianTrip(t *testing.T, a, b *Node, on func(n int) bool) time.Duration {
	t.Helper()
	var took []time.Duration
	for on(len(took)) {
		began := time.Now()
		roundTrip(t, a, b)
		took = append(took, time.Since(began))
	}
	slices.Sort(took)
	return took[len(took)/2]
}
