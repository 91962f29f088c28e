package zyre_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

type halfCloser interface{ CloseWrite() error }

func TestShutdownReportsUndeliveredStreamData(t *testing.T) {
	for name, finish := range map[string]func(net.Conn) error{
		"close":       net.Conn.Close,
		"close write": func(c net.Conn) error { return c.(halfCloser).CloseWrite() },
		"shutdown after the peer has expired": func(c net.Conn) error {
			defer time.Sleep(time.Minute)
			return c.Close()
		},
		"close after the peer has expired": func(c net.Conn) error {
			time.Sleep(time.Minute)
			return c.Close()
		},
	} {
		t.Run(name, func(t *testing.T) {
			onEveryPath(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *station, _ string) {
				dialed, accepted := dialPair(t, ann.Node, bob.Node)
				defer accepted.Close()
				lan.Partition(bob.host) // a relay stays on ann's side, and acknowledges the data
				if _, err := dialed.Write([]byte("x")); err != nil {
					t.Fatal(err)
				}
				if err := errors.Join(finish(dialed), ann.Shutdown(context.Background())); !errors.Is(err, zyre.ErrUnconfirmed) {
					t.Errorf("got %v, want ErrUnconfirmed", err)
				}
			})
		})
	}
}

func TestCloseReportsStreamDataWhenItsContextEnds(t *testing.T) {
	onEveryPath(t, func(t *testing.T, lan *zyretest.LAN, ann, bob *station, _ string) {
		dialed, _ := dialPair(t, ann.Node, bob.Node)
		lan.Partition(bob.host)
		dialed.Write([]byte("x"))
		dialed.Close()
		ctx, cancel := context.WithCancel(context.Background())
		cancel()
		if err := ann.Close(ctx); !errors.Is(err, zyre.ErrUnconfirmed) {
			t.Errorf("got %v, want ErrUnconfirmed", err)
		}
	})
}

func TestShutdownIgnoresAnEmptyStreamToADeadPeer(t *testing.T) {
	onEveryPath(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *station, _ string) {
		dialed, _ := dialPair(t, ann.Node, bob.Node)
		bob.host.PowerOff()
		if err := errors.Join(dialed.Close(), ann.Shutdown(context.Background())); err != nil {
			t.Error(err)
		}
	})
}

// peerBehaviors returns what a healthy peer may do with a stream on which it receives sent.
func peerBehaviors(sent []byte) map[string]func(*station, net.Conn) {
	readData := func(c net.Conn) { io.ReadFull(c, make([]byte, len(sent))) }
	return map[string]func(*station, net.Conn){
		"nothing":          func(*station, net.Conn) {},
		"reads the data":   func(_ *station, c net.Conn) { readData(c) },
		"reads to the end": func(_ *station, c net.Conn) { io.ReadAll(c) },
		"closes":           func(_ *station, c net.Conn) { readData(c); c.Close() },
		"half-closes":      func(_ *station, c net.Conn) { c.(halfCloser).CloseWrite() },
		"replies":          func(_ *station, c net.Conn) { readData(c); c.Write(sent[:1000]) },
		"shuts down":       func(s *station, c net.Conn) { io.ReadAll(c); s.Shutdown(context.Background()) },
	}
}

// wantConfirmed checks that ann shuts down in time and without an error, delay after it has closed a stream.
func wantConfirmed(t *testing.T, ann, bob *station, sent []byte, act func(*station, net.Conn), delay, limit time.Duration) {
	dialed, accepted := dialPair(t, ann.Node, bob.Node)
	go act(bob, accepted)
	dialed.Write(sent)
	dialed.Close()
	time.Sleep(delay)
	start := time.Now()
	if err := ann.Shutdown(context.Background()); err != nil || time.Since(start) > limit {
		t.Errorf("Shutdown took %s: %v", time.Since(start), err)
	}
}

func TestShutdownConfirmsStreamDataWhateverThePeerDoes(t *testing.T) {
	sent := randomBytes(100_000)
	for name, act := range peerBehaviors(sent) {
		for _, delay := range variants(name, 0, 10*time.Second) {
			t.Run(fmt.Sprint(name, " ", delay), func(t *testing.T) {
				onEveryPath(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *station, _ string) {
					wantConfirmed(t, ann, bob, sent, act, delay, time.Second)
				})
			})
		}
	}
}

func TestATruncatedStreamNeverEndsWithEOF(t *testing.T) {
	for name, fail := range map[string]func(lan *zyretest.LAN, ann, relay *station){
		"sender is killed":  func(_ *zyretest.LAN, ann, _ *station) { ann.host.Kill() },
		"sender shuts down": func(_ *zyretest.LAN, ann, _ *station) { ann.Shutdown(context.Background()) },
		"first hop resets":  func(lan *zyretest.LAN, ann, relay *station) { lan.Reset(ann.host, relay.host) },
		"relay is killed":   func(_ *zyretest.LAN, _, relay *station) { relay.host.Kill() },
		"relay shuts down":  func(_ *zyretest.LAN, _, relay *station) { relay.Shutdown(context.Background()) },
	} {
		t.Run(name, func(t *testing.T) {
			plainAndSecure(t, func(t *testing.T, lan *zyretest.LAN, cfg zyre.Config) {
				ann, bob, relay := isolatedPair(lan, cfg)
				dialed, accepted := dialPair(t, ann.Node, bob.Node)
				dialed.Write([]byte("first half"))
				time.Sleep(time.Second)
				fail(lan, ann, relay)
				if got, err := io.ReadAll(accepted); err == nil || string(got) != "first half" {
					t.Errorf("got %q and %v, want the first half and an error", got, err)
				}
			})
		})
	}
}

// The body of an HTTP/1.0 response ends with the connection, so it relies on the stream's EOF.
func TestATruncatedHTTPBodyFails(t *testing.T) {
	onEveryPath(t, func(t *testing.T, _ *zyretest.LAN, ann, bob *station, _ string) {
		dialed, accepted := dialPair(t, ann.Node, bob.Node)
		go func() {
			accepted.Read(make([]byte, 1000))
			accepted.Write([]byte("HTTP/1.0 200 OK\r\n\r\nfirst half"))
		}()
		transport := &http.Transport{DialContext: func(context.Context, string, string) (net.Conn, error) { return dialed, nil }}
		resp, err := (&http.Client{Transport: transport}).Get("http://bob/")
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		bob.host.Kill()
		if got, err := io.ReadAll(resp.Body); err == nil || !bytes.Equal(got, []byte("first half")) {
			t.Errorf("got %q and %v, want the first half and an error", got, err)
		}
	})
}
