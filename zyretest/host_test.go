package zyretest

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestKill(t *testing.T) {
	withPair(t, func(t *testing.T, _ *LAN, a, b *bare) {
		out, _ := connect(a, b)
		check.Must(b.Listen("tcp", ":80"))
		b.Kill()
		if _, err := read(out, time.Millisecond); err != io.EOF {
			t.Errorf("read: %v", err)
		}
		if _, err := a.dial(b); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("dial: %v", err)
		}
		if _, err := b.Listen("tcp", ":81"); err == nil {
			t.Error("a killed program opens a socket")
		}
	})
}

func TestPowerOff(t *testing.T) {
	withPair(t, func(t *testing.T, _ *LAN, a, b *bare) {
		used, _ := connect(a, b)
		_, probed := connect(b, a)
		b.PowerOff()
		if _, err := a.dial(b); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("dial: %v", err)
		}
		b.Start()
		if _, err := read(used, time.Second); !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("before the connection is used: %v", err)
		}
		io.WriteString(used, "x")
		_, errUsed := read(used, time.Millisecond)
		_, errProbed := read(probed, time.Minute)
		if !errors.Is(errUsed, syscall.ECONNRESET) || !errors.Is(errProbed, syscall.ECONNRESET) {
			t.Error(errUsed, errProbed)
		}
	})
}

func TestOnlyAStoppedProgramCleansUp(t *testing.T) {
	Simulate(t, 1, func(t *testing.T, lan *LAN) {
		var found []byte
		h := lan.Host("a", func(ctx context.Context, dir string) error {
			file := filepath.Join(dir, "sub", "state")
			found, _ = os.ReadFile(file)
			os.Mkdir(filepath.Dir(file), 0o700)
			os.WriteFile(file, []byte("running"), 0o600)
			<-ctx.Done()
			time.Sleep(time.Second)
			return os.WriteFile(file, []byte("tidy"), 0o600)
		})
		for i, end := range []func(){h.Kill, h.Stop, h.PowerOff} {
			end()
			end() // a second call changes nothing
			time.Sleep(time.Minute)
			h.Start()
			if want := []string{"running", "tidy", "running"}[i]; string(found) != want {
				t.Errorf("run %d finds %q, want %q", i+2, found, want)
			}
		}
	})
}

func TestPeersSeeHowAHostExits(t *testing.T) {
	Simulate(t, 1, func(t *testing.T, lan *LAN) {
		var a, b *zyre.Node
		lan.Host("a", runNode(zyre.Config{}, &a))
		h := lan.Host("b", runNode(zyre.Config{}, &b))
		reasons := []string{zyre.ReasonGoodbye, zyre.ReasonRefused, zyre.ReasonExpired}
		for i, end := range []func(){h.Stop, h.Kill, h.PowerOff} {
			time.Sleep(5 * time.Second)
			end()
			ev := check.Must(a.Recv(t.Context()))
			for ev.Kind != zyre.Exit {
				ev = check.Must(a.Recv(t.Context()))
			}
			if ev.Reason != reasons[i] {
				t.Errorf("%v, want the reason %v", &ev, reasons[i])
			}
			h.Start()
		}
	})
}

func TestSetClock(t *testing.T) {
	Simulate(t, 1, func(t *testing.T, lan *LAN) {
		var a, b *zyre.Node
		h := lan.Host("a", runNode(zyre.Config{}, &a))
		lan.Host("b", runNode(zyre.Config{}, &b))
		time.Sleep(5 * time.Second)
		h.SetClock(time.Unix(0, 0))
		time.Sleep(time.Minute)
		if r := a.Diagnose(); r.Time.Unix() != 60 || r.Clock.Jumps != 1 {
			t.Errorf("the time is %v, after %d jumps", r.Time, r.Clock.Jumps)
		}
		h.PowerOff()
		h.Start()
		if own, other := a.Diagnose().Time, b.Diagnose().Time; own.Unix() != 60 || !other.Equal(time.Now()) {
			t.Errorf("after a restart, the time is %v, and %v on the other host", own, other)
		}
	})
}
