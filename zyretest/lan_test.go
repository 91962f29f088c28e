package zyretest

import (
	"context"
	"errors"
	"io"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestCable(t *testing.T) {
	withPair(t, func(t *testing.T, _ *LAN, a, b *bare) {
		out, in := connect(a, b)
		began := time.Now()
		io.WriteString(out, "x")
		check.Must(read(in, time.Second))
		wantTook(t, "a byte", began, 100*time.Microsecond, 200*time.Microsecond)
		out.SetWriteDeadline(time.Now().Add(time.Second))
		if n, err := out.Write(make([]byte, 1<<20)); n != 256<<10 || !errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("%d bytes are buffered: %v", n, err)
		}
	})
}

func TestPartition(t *testing.T) {
	withPair(t, func(t *testing.T, lan *LAN, a, b *bare) {
		out, in := connect(a, b)
		lan.Partition(a.Host)
		late := addBare(lan, "late")
		if n := broadcasts(a, b) + broadcasts(b, a) + broadcasts(late, a); n != 0 {
			t.Errorf("%d datagrams cross", n)
		}
		if n := broadcasts(late, b); n != 200 {
			t.Errorf("%d datagrams arrive on the same side", n)
		}
		io.WriteString(out, "kept")
		if _, err := a.dial(b); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("dial: %v", err)
		}
		if got, _ := read(in, time.Second); got != "" {
			t.Error("bytes cross")
		}
		lan.Heal()
		if got, err := read(in, time.Second); got != "kept" {
			t.Errorf("after Heal: %q, %v", got, err)
		}
	})
}

func TestLongPartition(t *testing.T) {
	withPair(t, func(t *testing.T, lan *LAN, a, b *bare) {
		out, in := connect(a, b)
		lan.Partition(a.Host)
		began := time.Now()
		io.WriteString(out, "x")
		_, errIn := read(in, time.Hour)
		wantTook(t, "the accepting end", began, 30*time.Second, 31*time.Second)
		_, errOut := read(out, time.Hour)
		wantTook(t, "the sender", began, 15*time.Minute, 16*time.Minute)
		if !errors.Is(errIn, syscall.ETIMEDOUT) || !errors.Is(errOut, syscall.ETIMEDOUT) {
			t.Error(errIn, errOut)
		}
	})
}

func TestShortPartitionsDoNotAddUp(t *testing.T) {
	withPair(t, func(t *testing.T, lan *LAN, a, b *bare) {
		out, in := connect(a, b)
		for range 4 {
			lan.Partition(a.Host)
			time.Sleep(13 * time.Second)
			lan.Heal()
			io.WriteString(out, "x")
			if _, err := read(in, time.Second); err != nil {
				t.Fatal(err)
			}
		}
	})
}

func TestCut(t *testing.T) {
	withPair(t, func(t *testing.T, lan *LAN, a, b *bare) {
		out, in := connect(b, a)
		lan.Cut(a.Host, b.Host)
		if there, back := broadcasts(a, b), broadcasts(b, a); there != 0 || back != 200 {
			t.Errorf("%d datagrams arrive, and %d in the other direction", there, back)
		}
		io.WriteString(out, "early")
		time.Sleep(300 * time.Millisecond)
		io.WriteString(out, "late")
		time.Sleep(5 * time.Second)
		if got, _ := read(in, time.Second); got != "early" {
			t.Errorf("without confirmations, %q arrives", got)
		}
		lan.Heal()
		if got, _ := read(in, time.Second); got != "late" {
			t.Errorf("after Heal, %q arrives", got)
		}
	})
}

func TestBlockIncoming(t *testing.T) {
	withPair(t, func(t *testing.T, lan *LAN, a, b *bare) {
		out, in := connect(a, b)
		b.BlockIncoming(true)
		lan.Heal()
		if _, err := a.dial(b); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("dial to the blocking host: %v", err)
		}
		io.WriteString(out, "established")
		if got, err := read(in, time.Second); got != "established" {
			t.Errorf("the established connection delivers %q, %v", got, err)
		}
		if n := broadcasts(a, b); n != 200 {
			t.Errorf("%d of 200 datagrams arrive", n)
		}
		connect(b, a)
		connect(b, b)
		b.BlockIncoming(false)
		connect(a, b)
	})
}

func TestIsolate(t *testing.T) {
	withPair(t, func(t *testing.T, lan *LAN, a, b *bare) {
		gateway := addBare(lan, "gateway")
		a.Isolate(true)
		_, in := connect(a, b)
		b.Isolate(true)
		lan.Heal()
		began := time.Now()
		if _, err := read(in, time.Hour); !errors.Is(err, syscall.ETIMEDOUT) {
			t.Errorf("the established connection: %v", err)
		}
		wantTook(t, "the accepting end", began, 30*time.Second, 31*time.Second)
		if n := broadcasts(a, b) + broadcasts(b, a); n != 0 {
			t.Errorf("%d datagrams pass between isolated hosts", n)
		}
		if _, err := a.dial(b); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("dial between isolated hosts: %v", err)
		}
		connect(a, gateway)
		connect(gateway, b)
		connect(a, a)
		a.Isolate(false)
		connect(b, a)
	})
}

func TestDelayAndJitter(t *testing.T) {
	withPair(t, func(t *testing.T, lan *LAN, a, b *bare) {
		out, in := connect(a, b)
		lan.SetLink(a.Host, b.Host, Link{Delay: time.Second, Jitter: time.Second})
		first := time.Now()
		for range 100 {
			began := time.Now()
			io.WriteString(out, "x")
			io.WriteString(in, check.Must(read(in, time.Minute)))
			check.Must(read(out, time.Millisecond)) // the way back stays fast
			wantTook(t, "a round trip", began, time.Second, 2001*time.Millisecond)
		}
		wantTook(t, "100 round trips", first, 140*time.Second, 160*time.Second)
	})
}

func TestConnectionsShareTheRate(t *testing.T) {
	withPair(t, func(t *testing.T, lan *LAN, a, b *bare) {
		lan.SetLink(a.Host, b.Host, Link{Rate: 100_000})
		began := time.Now()
		var both sync.WaitGroup
		for range 2 {
			out, in := connect(a, b)
			both.Go(func() { out.Write(make([]byte, 500_000)) })
			both.Go(func() {
				check.Must(io.CopyN(io.Discard, in, 500_000))
				wantTook(t, "500 kB", began, 9900*time.Millisecond, 10100*time.Millisecond)
			})
		}
		both.Wait()
	})
}

func TestLoss(t *testing.T) {
	withPair(t, func(t *testing.T, lan *LAN, a, b *bare) {
		out, in := connect(a, b)
		lan.SetLink(a.Host, b.Host, Link{Loss: 0.3})
		if n := broadcasts(a, b); n < 120 || n > 160 {
			t.Errorf("%d of 200 datagrams arrive", n)
		}
		began := time.Now()
		for range 100 {
			io.WriteString(out, "x")
			check.Must(read(in, time.Minute))
		}
		wantTook(t, "100 writes", began, 5*time.Second, 30*time.Second)
		lan.Heal()
		if n := broadcasts(a, b); n != 200 {
			t.Errorf("after Heal, %d of 200 datagrams arrive", n)
		}
	})
}

func TestReset(t *testing.T) {
	withPair(t, func(t *testing.T, lan *LAN, a, b *bare) {
		out, in := connect(a, b)
		io.WriteString(out, "lost")
		lan.Reset(b.Host, a.Host)
		got, errIn := read(in, time.Second)
		_, errOut := read(out, time.Second)
		if got != "" || !errors.Is(errIn, syscall.ECONNRESET) || !errors.Is(errOut, syscall.ECONNRESET) {
			t.Error(got, errIn, errOut)
		}
		out, in = connect(a, b)
		io.WriteString(out, "new")
		check.Must(read(in, time.Second))
	})
}
