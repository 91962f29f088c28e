package zyre_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func blindSockets() zyre.Network {
	return wrapNetwork{apply: meshtest.Blind}
}

// withBlindSockets runs a test on each path.
func withBlindSockets(t *testing.T, test pairTest) {
	for path, connect := range streamPaths {
		t.Run(path, func(t *testing.T) {
			plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
				cfg.Network = blindSockets()
				ann, bob := connect(lan, cfg)
				test(t, lan, ann, bob)
			})
		})
	}
}

// The replies would make a closed socket reset the connection.
func TestAnUploadWithProgressRepliesArrives(t *testing.T) {
	upload := func(t *testing.T, ann, bob *station, beforeShutdown time.Duration) {
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		const size, part = 200_000, 16 << 10
		received := make(chan int64, 1)
		go func() {
			defer accepted.Close()
			for total := int64(0); ; {
				n, err := io.CopyN(io.Discard, accepted, part)
				if total += n; err != nil {
					received <- total
					return
				}
				accepted.Write([]byte("another part is stored"))
			}
		}()
		if _, err := dialed.Write(make([]byte, size)); err != nil {
			t.Fatal(err)
		}
		err := dialed.Close()
		time.Sleep(beforeShutdown)
		if err := errors.Join(err, ann.Shutdown(context.Background())); err != nil {
			t.Error(err)
		}
		if total := <-received; total != size {
			t.Errorf("%d of %d bytes have arrived", total, size)
		}
	}
	slow := zyretest.Link{Rate: 20_000}
	t.Run("slowly", func(t *testing.T) {
		withBlindSockets(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *station) {
			lan.SetLink(ann.host, bob.host, slow)
			upload(t, ann, bob, time.Minute)
		})
	})
	t.Run("slowly from a relay", func(t *testing.T) {
		plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
			ann, bob, relay := isolatedPair(lan, cfg)
			lan.SetLink(relay.host, bob.host, slow)
			upload(t, ann, bob, time.Minute)
		})
	})
	t.Run("before Shutdown", func(t *testing.T) {
		withBlindSockets(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *station) {
			lan.SetLink(ann.host, bob.host, zyretest.Link{Rate: 200_000})
			upload(t, ann, bob, 0)
		})
	})
}

func TestBlindSocketsReportUndeliveredStreamData(t *testing.T) {
	for _, delay := range []time.Duration{0, time.Minute} {
		t.Run(delay.String(), func(t *testing.T) {
			withBlindSockets(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *station) {
				dialed, _ := dialPair(t, ann.Node, bob.Node)
				lan.Partition(bob.host)
				dialed.Write([]byte("x"))
				err := dialed.Close()
				time.Sleep(delay)
				if err := errors.Join(err, ann.Shutdown(context.Background())); !errors.Is(err, zyre.ErrUnconfirmed) {
					t.Errorf("got %v, want ErrUnconfirmed", err)
				}
			})
		})
	}
}

// The peer stays in the mesh, but the upload takes longer than a closed stream waits for it.
func TestBlindSocketsDoNotConfirmAnUnfinishedUpload(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
		cfg.Network = blindSockets()
		ann, bob := addStation(lan, "ann", cfg), addStation(lan, "bob", cfg)
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		lan.SetLink(ann.host, bob.host, zyretest.Link{Rate: 1000})
		const size = 200_000
		received := make(chan int64, 1)
		go func() {
			n, _ := io.Copy(io.Discard, accepted)
			received <- n
		}()
		if _, err := dialed.Write(make([]byte, size)); err != nil {
			t.Fatal(err)
		}
		err := dialed.Close()
		time.Sleep(150 * time.Second)
		bob.want(t, zyre.Exit, 0)
		err = errors.Join(err, ann.Shutdown(context.Background()))
		ann.host.PowerOff()
		if n := <-received; n < size && !errors.Is(err, zyre.ErrUnconfirmed) {
			t.Errorf("%d of %d bytes have arrived: got %v, want ErrUnconfirmed", n, size, err)
		}
	})
}

func TestBlindSocketsConfirmStreamDataWhateverThePeerDoes(t *testing.T) {
	sent := randomBytes(100_000)
	for name, act := range peerBehaviors(sent) {
		for _, delay := range variants(name, 0, 10*time.Second) {
			t.Run(fmt.Sprint(name, " ", delay), func(t *testing.T) {
				withBlindSockets(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *station) {
					wantConfirmed(t, ann, bob, sent, act, delay, 3*time.Second)
				})
			})
		}
	}
}

func TestClosingADownloadStopsItsSender(t *testing.T) {
	withBlindSockets(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *station) {
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		dialed.Write([]byte("get"))
		dialed.Close()
		if took := <-failureTime(accepted); took > 10*time.Second {
			t.Errorf("the sender has written for %s", took)
		}
		if err := ann.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
	})
}

func TestAStreamContinuesAfterAnInexactWriteTimeout(t *testing.T) {
	withBlindSockets(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *station) {
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		sent := randomBytes(1 << 20)
		dialed.SetWriteDeadline(time.Now().Add(time.Second))
		n, err := dialed.Write(sent)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatalf("got %v, want a timeout", err)
		}
		go func() {
			dialed.SetWriteDeadline(time.Time{})
			dialed.Write(sent[n:])
			dialed.Close()
		}()
		if got, err := io.ReadAll(accepted); err != nil || !bytes.Equal(got, sent) {
			t.Errorf("got %d of %d bytes: %v", len(got), len(sent), err)
		}
	})
}

func TestShutdownWaitsForABlindSocketOnASlowLink(t *testing.T) {
	for _, sender := range []string{"client", "server"} {
		t.Run(sender, func(t *testing.T) {
			plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
				bob := addStation(lan, "bob", cfg)
				cfg.Network = blindSockets()
				ann := addStation(lan, "ann", cfg)
				atAnn, atBob := dialPair(t, ann.Node, bob.Node)
				if sender == "server" {
					atBob, atAnn = dialPair(t, bob.Node, ann.Node)
				}
				lan.SetLink(ann.host, bob.host, zyretest.Link{Delay: 100 * time.Millisecond, Rate: 8000})
				sent := randomBytes(200_000)
				received := make(chan []byte, 1)
				go func() {
					got, _ := io.ReadAll(atBob)
					received <- got
				}()
				atAnn.Write(sent)
				if err := errors.Join(atAnn.Close(), ann.Shutdown(context.Background())); err != nil {
					t.Error(err)
				}
				ann.host.PowerOff()
				if got := <-received; !bytes.Equal(got, sent) {
					t.Errorf("got %d of %d bytes", len(got), len(sent))
				}
			})
		})
	}
}

// A write that has timed out leaves data in the node, which the kernel cannot deliver after the exit.
func TestShutdownWaitsForTheBacklogOfABlindSocket(t *testing.T) {
	withBlindSockets(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *station) {
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		sent := randomBytes(2 << 20)
		dialed.SetWriteDeadline(time.Now().Add(time.Second))
		n, err := dialed.Write(sent)
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Fatalf("got %v, want a timeout", err)
		}
		closed := make(chan error, 1)
		go func() { closed <- errors.Join(dialed.Close(), ann.Shutdown(context.Background())) }()
		time.Sleep(1500 * time.Millisecond)
		if got, err := io.ReadAll(accepted); err != nil || !bytes.Equal(got, sent[:n]) {
			t.Errorf("got %d of %d bytes: %v", len(got), n, err)
		}
		if err := <-closed; err != nil {
			t.Error(err)
		}
	})
}

// A blind socket cannot see that all input has arrived, unless the node reads it.
func TestAStoppingNodeWithABlindSocketSendsAReceipt(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
		cfg.Network = blindSockets()
		ann, bob := addStation(lan, "ann", cfg), addStation(lan, "bob", cfg)
		dialed, _ := dialPair(t, ann.Node, bob.Node)
		check.Must(dialed.Write([]byte("unread")))
		check.NoError(t, dialed.Close())
		time.Sleep(100 * time.Millisecond)
		check.NoError(t, bob.Shutdown(t.Context()))
		check.NoError(t, ann.Shutdown(t.Context()))
	})
}
