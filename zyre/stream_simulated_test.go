package zyre_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// streamPaths has the ways to connect the nodes ann and bob, by the value of Peer.Path.
var streamPaths = map[string]func(*zyretest.LAN, zyre.Config) (ann, bob *station){
	"direct": func(lan *zyretest.LAN, cfg zyre.Config) (_, _ *station) {
		return addStation(lan, "ann", cfg), addStation(lan, "bob", cfg)
	},
	"reverse": func(lan *zyretest.LAN, cfg zyre.Config) (_, _ *station) {
		ann, bob := addStation(lan, "ann", cfg), addStation(lan, "bob", cfg)
		bob.host.BlockIncoming(true)
		return ann, bob
	},
	"relay": func(lan *zyretest.LAN, cfg zyre.Config) (_, _ *station) {
		ann, bob, _ := isolatedPair(lan, cfg)
		return ann, bob
	},
}

// onEveryPath runs a test on each path, with and without encryption. The nodes have just started.
func onEveryPath(t *testing.T, test func(t *testing.T, lan *zyretest.LAN, ann, bob *station, path string)) {
	for path, connect := range streamPaths {
		t.Run(path, func(t *testing.T) {
			plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
				ann, bob := connect(lan, cfg)
				test(t, lan, ann, bob, path)
			})
		})
	}
}

// dialPair opens a stream from client to a new port of server.
func dialPair(t testing.TB, client, server *zyre.Node) (dialed, accepted net.Conn) {
	t.Helper()
	l, err := server.Listen("tcp", ":0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if dialed, err = client.Dial(context.Background(), "tcp", l.Addr().String()); err != nil {
		t.Fatal(err)
	}
	if accepted, err = l.Accept(); err != nil {
		t.Fatal(err)
	}
	return dialed, accepted
}

func randomBytes(size int) []byte {
	b := make([]byte, size)
	rand.NewChaCha8([32]byte{}).Read(b)
	return b
}

// blockOn starts a Read and a Write that block, and returns their results.
func blockOn(conn net.Conn) <-chan error {
	errs := make(chan error, 2)
	go func() {
		_, err := conn.Read(make([]byte, 1))
		errs <- err
	}()
	go func() {
		_, err := conn.Write(make([]byte, 2<<20))
		errs <- err
	}()
	time.Sleep(time.Second)
	return errs
}

func TestHTTPBetweenPeersOnEveryPath(t *testing.T) {
	onEveryPath(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *station, path string) {
		for _, ends := range [][2]*station{{ann, bob}, {bob, ann}, {ann, ann}} {
			client, server := ends[0], ends[1]
			l, err := server.Listen("tcp", ":80")
			if err != nil {
				t.Fatal(err)
			}
			web := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				peer, identity, ok := server.WhoIs(r.RemoteAddr)
				want, _ := client.Identity(client.ID())
				body, _ := io.ReadAll(r.Body)
				fmt.Fprint(w, peer.Name, " ", ok, identity.Key == want.Key, len(body))
			})}
			go web.Serve(l)
			transport := &http.Transport{DialContext: client.Dial}
			resp, err := (&http.Client{Transport: transport}).Post("http://"+server.Name(), "", bytes.NewReader(randomBytes(300_000)))
			if err != nil {
				t.Fatal(err)
			}
			got, err := io.ReadAll(resp.Body)
			if want := client.Name() + " true true 300000"; string(got) != want || err != nil {
				t.Errorf("got %q, %v, want %q", got, err, want)
			}
			transport.CloseIdleConnections()
			web.Close()
		}
		wantPath(t, ann, bob, path)
	})
}

func TestStreamHalfClosesOnEveryPath(t *testing.T) {
	onEveryPath(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *station, _ string) {
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		sent := randomBytes(600_000)
		go func() {
			// The server never reads the end of the request, which must not cause the response to be lost.
			io.ReadFull(accepted, make([]byte, 3))
			accepted.Write(sent)
			accepted.Close()
		}()
		dialed.Write([]byte("get"))
		if err := dialed.(interface{ CloseWrite() error }).CloseWrite(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		if got, err := io.ReadAll(dialed); err != nil || !bytes.Equal(got, sent) {
			t.Errorf("got %d of %d bytes: %v", len(got), len(sent), err)
		}
	})
}

func TestShutdownDeliversWrittenStreamData(t *testing.T) {
	onEveryPath(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *station, _ string) {
		finished, finishedAtBob := dialPair(t, ann.Node, bob.Node)
		open, openAtBob := dialPair(t, ann.Node, bob.Node)
		lan.SetLink(ann.host, bob.host, zyretest.Link{Delay: 500 * time.Millisecond, Rate: 8000})
		sent := randomBytes(100_000)
		finished.Write(sent)
		finished.Close()
		open.Write(sent)
		if err := ann.Shutdown(context.Background()); err != nil {
			t.Fatal(err)
		}
		ann.host.PowerOff()
		time.Sleep(time.Minute)
		if got, err := io.ReadAll(finishedAtBob); err != nil || !bytes.Equal(got, sent) {
			t.Errorf("closed stream: got %d of %d bytes: %v", len(got), len(sent), err)
		}
		got, err := io.ReadAll(openAtBob)
		if !bytes.Equal(got, sent) || err == nil {
			t.Errorf("open stream: got %d of %d bytes: %v", len(got), len(sent), err)
		}
	})
}

func TestStreamFailsWhenThePeerVanishes(t *testing.T) {
	for name, vanish := range map[string]func(*zyretest.Host){"killed": (*zyretest.Host).Kill, "powered off": (*zyretest.Host).PowerOff} {
		t.Run(name, func(t *testing.T) {
			onEveryPath(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *station, _ string) {
				dialed, _ := dialPair(t, ann.Node, bob.Node)
				idle, _ := dialPair(t, ann.Node, bob.Node)
				errs := blockOn(dialed)
				start := time.Now()
				vanish(bob.host)
				_, idleErr := idle.Read(make([]byte, 1))
				for _, err := range []error{<-errs, <-errs, idleErr} {
					if err == nil || errors.Is(err, io.EOF) {
						t.Errorf("got %v, want a failure", err)
					}
				}
				if waited := time.Since(start); waited > 35*time.Second {
					t.Errorf("the stream failed after %s", waited)
				}
			})
		})
	}
}

func TestStreamsEndWithTheNode(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
		ann, bob := streamPaths["direct"](lan, cfg)
		l, _ := ann.Listen("tcp", ":80")
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		blocked := blockOn(dialed)
		errs := make(chan error)
		go func() { _, err := l.Accept(); errs <- err }()
		go func() { _, err := ann.Dial(context.Background(), "tcp", "nobody:80"); errs <- err }()
		time.Sleep(time.Second)
		start := time.Now()
		if err := ann.Close(context.Background()); err != nil || time.Since(start) > time.Second {
			t.Fatalf("Close took %s: %v", time.Since(start), err)
		}
		_, listenErr := ann.Listen("tcp", ":81")
		_, dialErr := ann.Dial(context.Background(), "tcp", "bob:80")
		unused := addStation(lan, "unused", cfg)
		unused.Close(context.Background())
		_, firstErr := unused.Listen("tcp", ":80")
		for i, err := range []error{<-blocked, <-blocked, <-errs, <-errs, listenErr, dialErr, firstErr, dialed.SetDeadline(start)} {
			if _, ok := err.(*net.OpError); !ok || !errors.Is(err, net.ErrClosed) || !errors.Is(err, zyre.ErrClosed) {
				t.Errorf("error %d: %v", i, err)
			}
		}
		if err := errors.Join(l.Close(), dialed.Close()); err != nil {
			t.Error(err)
		}
		if _, err := io.ReadAll(accepted); !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("an interrupted Write ends at the peer with %v", err)
		}
	})
}

func TestCloseDeadlineEndsLingeringStreams(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob := streamPaths["direct"](lan, zyre.Config{})
		dialed, _ := dialPair(t, ann.Node, bob.Node)
		lan.SetLink(ann.host, bob.host, zyretest.Link{Rate: 8000})
		dialed.Write(make([]byte, 200_000))
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		defer cancel()
		start := time.Now()
		if err := ann.Close(ctx); !errors.Is(err, context.DeadlineExceeded) || time.Since(start) > 4*time.Second {
			t.Errorf("Close took %s: %v", time.Since(start), err)
		}
	})
}

func TestDialErrors(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
		ann, bob := streamPaths["direct"](lan, cfg)
		twin := addStation(lan, "twin", cfg)
		lan.Host("other", func(ctx context.Context, _ string) error {
			node, err := zyre.Start(ctx, zyre.Config{Name: "twin", Security: cfg.Security})
			if err != nil {
				return err
			}
			<-ctx.Done()
			return node.Close(ctx)
		})
		bob.Listen("tcp", ":80")
		host, _ := bob.PeerNetwork(zyre.ID{}).Listen("tcp", "*:81")
		defer host.Close()
		time.Sleep(5 * time.Second)
		for address, want := range map[string]error{
			"bob:81":                   syscall.ECONNREFUSED, // a port of the host is not a port of the node
			twin.ID().String() + ":80": syscall.ECONNREFUSED,
			"twin:80":                  zyre.ErrAmbiguousName,
			"nobody:80":                zyre.ErrUnknownPeer,
		} {
			_, err := ann.Dial(context.Background(), "tcp", address)
			if !errors.Is(err, want) || !strings.HasPrefix(err.Error(), "dial tcp "+address+": ") {
				t.Errorf("%s: %v, want %v", address, err, want)
			}
		}
	})
}

func TestStreamLimitsOnEveryPath(t *testing.T) {
	testStreamLimit(t, 100) // above the limits on handshakes, so that dials have to queue
	testStreamLimit(t, 1)   // so that bob closes the very stream that ann has already dropped
}

func testStreamLimit(t *testing.T, limit int) {
	for path, connect := range streamPaths {
		t.Run(fmt.Sprint(path, ",", limit), func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				ann, bob := connect(lan, zyre.Config{Limits: zyre.Limits{StreamsPerPeer: limit}})
				l, _ := bob.Listen("tcp", ":80")
				errs := make(chan error)
				for range limit {
					go func() {
						conn, err := ann.Dial(context.Background(), "tcp", "bob:80")
						if err == nil {
							conn.Close()
						}
						errs <- err
					}()
				}
				for range limit {
					if err := <-errs; err != nil {
						t.Error(err)
					}
				}
				time.Sleep(time.Second)
				// Ann has closed her ends, so only bob can enforce the limit.
				if _, err := ann.Dial(context.Background(), "tcp", "bob:80"); err == nil || !strings.Contains(err.Error(), "the peer is at its limit") {
					t.Errorf("above the limit: %v", err)
				}
				conn, _ := l.Accept()
				conn.Close()
				time.Sleep(time.Second)
				if _, err := ann.Dial(context.Background(), "tcp", "bob:80"); err != nil {
					t.Errorf("below the limit: %v", err)
				}
			})
		})
	}
}

func TestStreamSurvivesTheMoveFromARelay(t *testing.T) {
	plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
		ann, bob, _ := isolatedPair(lan, cfg)
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		bob.host.Isolate(false)
		time.Sleep(time.Minute)
		wantPath(t, ann, bob, "direct")
		dialed.Write([]byte("still here"))
		dialed.Close()
		if got, err := io.ReadAll(accepted); string(got) != "still here" || err != nil {
			t.Errorf("got %q, %v", got, err)
		}
	})
}

func TestStreamFailsWithItsRelay(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob, relay := isolatedPair(lan, zyre.Config{})
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		addStation(lan, "second", zyre.Config{Relay: true})
		time.Sleep(5 * time.Second)
		relay.host.PowerOff()
		for _, conn := range []net.Conn{dialed, accepted} {
			if _, err := io.ReadAll(conn); !errors.Is(err, syscall.ECONNRESET) {
				t.Errorf("got %v, want a reset", err)
			}
		}
		time.Sleep(time.Minute)
		dialPair(t, ann.Node, bob.Node)
	})
}

func TestCallbacksCannotOpenStreams(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addStation(lan, "ann", zyre.Config{Logger: slog.New(slog.DiscardHandler)})
		var listenErr, dialErr error
		ann.Observe(zyre.Observer{Group: func(zyre.EventKind, string) {
			_, listenErr = ann.Listen("tcp", ":80")
			_, dialErr = ann.Dial(context.Background(), "tcp", ":80")
		}})
		ann.Join("new")
		if !errors.Is(listenErr, zyre.ErrInCallback) || !errors.Is(dialErr, zyre.ErrInCallback) {
			t.Errorf("Listen: %v; Dial: %v", listenErr, dialErr)
		}
	})
}
