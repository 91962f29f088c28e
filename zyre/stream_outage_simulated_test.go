package zyre_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/zyretest/memnet"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func processOf(simulated zyre.Network) *memnet.Process {
	return simulated.(*virtual.Process).Network.(*memnet.Process)
}

// dualStack gives a station a link-local IPv6 address too.
var dualStack = wrapNetwork{apply: func(simulated zyre.Network) zyre.Network {
	processOf(simulated).Host().AddLinkLocal()
	return memnet.Roaming{Network: simulated}
}}

func (s *station) renumber() {
	processOf(s.Network().(memnet.Roaming).Network.(*filteredNetwork).Network).Renumber()
}

// onEveryDualStackPath is like onEveryPath, with IPv4 and IPv6. The nodes have connected, and keep
// sending messages, which makes their session look for another address in an outage.
func onEveryDualStackPath(t *testing.T, test pairTest) {
	for path, connect := range streamPaths {
		t.Run(path, func(t *testing.T) {
			plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
				cfg.Network = dualStack
				ann, bob := connect(lan, cfg)
				time.Sleep(10 * time.Second)
				wantPath(t, ann, bob, path)
				go func() {
					for t.Context().Err() == nil {
						ann.Shout(t.Context(), "G", []byte("reading"))
						bob.Shout(t.Context(), "G", []byte("reading"))
						time.Sleep(time.Second)
					}
				}()
				test(t, lan, ann, bob)
			})
		})
	}
}

// exchange sends a byte in each direction.
func exchange(a, b net.Conn) error {
	for _, ends := range [][2]net.Conn{{a, b}, {b, a}} {
		ends[1].SetReadDeadline(time.Now().Add(5 * time.Second))
		if _, err := ends[0].Write([]byte{1}); err != nil {
			return err
		}
		if _, err := ends[1].Read([]byte{0}); err != nil {
			return err
		}
	}
	return nil
}

func outage(lan *zyretest.LAN, s *station, length time.Duration) {
	lan.Partition(s.host)
	time.Sleep(length)
	lan.Heal()
}

func TestStreamSurvivesAShortOutage(t *testing.T) {
	onEveryDualStackPath(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *station) {
		idle, idleAtBob := dialPair(t, ann.Node, bob.Node)
		other, otherAtBob := openStream(t, ann, bob)
		for _, seconds := range []time.Duration{4, 10, 3, 24} {
			dialed, accepted := dialPair(t, ann.Node, bob.Node)
			sent := randomBytes(600_000) // more than the sockets buffer
			go func() {
				dialed.Write(sent)
				dialed.Close()
			}()
			outage(lan, bob, seconds*time.Second)
			time.Sleep(time.Minute)
			if got, err := io.ReadAll(accepted); err != nil || !bytes.Equal(got, sent) {
				t.Fatalf("outage of %d s: got %d of %d bytes: %v", seconds, len(got), len(sent), err)
			}
			accepted.Close()
			if err := exchange(idle, idleAtBob); err != nil {
				t.Fatalf("outage of %d s: the idle stream has failed: %v", seconds, err)
			}
			if err := exchange(other, otherAtBob); err != nil {
				t.Fatalf("outage of %d s: the connection of PeerNetwork has failed: %v", seconds, err)
			}
		}
	})
}

func TestKeepAlivesSpareAnIdleStreamUntilExpired(t *testing.T) {
	for path, connect := range streamPaths {
		t.Run(path, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				ann, bob := connect(lan, zyre.Config{Network: dualStack, Expired: 2 * time.Minute})
				dialed, accepted := dialPair(t, ann.Node, bob.Node)
				outage(lan, bob, 100*time.Second)
				if err := exchange(dialed, accepted); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// failureTime writes to c until that fails, and returns a channel for how long that took.
func failureTime(c net.Conn) <-chan time.Duration {
	took := make(chan time.Duration, 1)
	began := time.Now()
	c.SetDeadline(began.Add(10 * time.Minute))
	go io.Copy(io.Discard, c)
	go func() {
		for err := error(nil); err == nil; time.Sleep(100 * time.Millisecond) {
			_, err = c.Write([]byte("unacknowledged data disables keep-alives"))
		}
		took <- time.Since(began)
	}()
	return took
}

// preferIPv4 hides the link-local address from dials at first, so that a session begins on IPv4.
func preferIPv4(until time.Time) wrapNetwork {
	return wrapNetwork{apply: func(simulated zyre.Network) zyre.Network {
		processOf(simulated).Host().AddLinkLocal()
		return memnet.Roaming{Network: &filteredNetwork{simulated, func(to netip.Addr) bool { return to.Is6() && time.Now().Before(until) }}}
	}}
}

// filteredNetwork fails the dials that isBlocked selects.
type filteredNetwork struct {
	zyre.Network
	isBlocked func(to netip.Addr) bool
}

func (f *filteredNetwork) Underlying() virtual.Network { return f.Network }

func (f *filteredNetwork) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if to, _ := netip.ParseAddrPort(address); f.isBlocked(to.Addr()) {
		return nil, errors.New("no route to host")
	}
	return f.Network.Dial(ctx, network, address)
}

func TestConnectionsFailWhenTheirAddressIsGone(t *testing.T) {
	const streamLimit = node.DefaultExpired + 30*time.Second
	for path, connect := range streamPaths {
		for _, mover := range []string{"ann", "bob"} {
			for _, outages := range []int{0, 3} {
				t.Run(fmt.Sprint(path, " ", mover, " ", outages), func(t *testing.T) {
					zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
						ann, bob := connect(lan, zyre.Config{Network: preferIPv4(time.Now().Add(20 * time.Second))})
						time.Sleep(10 * time.Second)
						dialed, accepted := dialPair(t, ann.Node, bob.Node)
						other, otherAtBob := openStream(t, ann, bob)
						time.Sleep(10 * time.Second)
						otherLimit := 15 * time.Second
						for range outages { // the session may leave IPv4 before the address is gone
							outage(lan, bob, 12*time.Second)
							time.Sleep(20 * time.Second)
							otherLimit = streamLimit
						}
						map[string]*station{"ann": ann, "bob": bob}[mover].renumber()
						ends := []<-chan time.Duration{failureTime(dialed), failureTime(accepted), failureTime(other), failureTime(otherAtBob)}
						for i, limit := range []time.Duration{streamLimit, streamLimit, otherLimit, otherLimit} {
							took := <-ends[i]
							if took > limit {
								t.Errorf("end %d has failed after %s, want at most %s", i, took, limit)
							}
						}
						bob.want(t, zyre.Exit, 0)
					})
				})
			}
		}
	}
}

func TestDialOutlastsAnOutage(t *testing.T) {
	onEveryDualStackPath(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *station) {
		lan.Partition(bob.host)
		time.AfterFunc(20*time.Second, lan.Heal)
		if err := exchange(dialPair(t, ann.Node, bob.Node)); err != nil {
			t.Error(err)
		}
	})
}
