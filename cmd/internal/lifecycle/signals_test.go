package lifecycle

import (
	"context"
	"os"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// fakeSignals drives watchSignals in a synctest bubble.
type fakeSignals struct {
	ctx      context.Context
	incoming chan os.Signal
	released atomic.Bool // a signal has terminated the process
}

func newFakeSignals() *fakeSignals {
	s := &fakeSignals{incoming: make(chan os.Signal, 1)}
	s.ctx = watchSignals(s.incoming, func(os.Signal) { s.released.Store(true) })
	return s
}

// kill sends signals until the process is terminated.
func (s *fakeSignals) kill() {
	for !s.released.Load() {
		advance(SignalGap)
		s.send(syscall.SIGTERM)
	}
}

func (s *fakeSignals) send(sig os.Signal) {
	s.incoming <- sig
	synctest.Wait()
}

func advance(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func TestTheSecondSignalTerminatesTheProcess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeSignals()
		if s.ctx.Err() != nil || FirstSignal(s.ctx) != syscall.SIGTERM {
			t.Errorf("before a signal: %v, %v", s.ctx.Err(), FirstSignal(s.ctx))
		}
		s.send(os.Interrupt)
		advance(SignalGap - 1)
		s.send(syscall.SIGTERM)
		if s.ctx.Err() == nil || FirstSignal(s.ctx) != os.Interrupt || s.released.Load() || isClosed(SignalGapOver(s.ctx)) {
			t.Errorf("within the gap: %v, %v, released %t", s.ctx.Err(), FirstSignal(s.ctx), s.released.Load())
		}
		advance(1)
		if s.released.Load() || !isClosed(SignalGapOver(s.ctx)) {
			t.Errorf("after the gap: terminated is %t", s.released.Load())
		}
		s.send(os.Interrupt)
		if !s.released.Load() {
			t.Error("the second signal does not terminate the process")
		}
	})
}

func TestACommandCanAskForASecondSignal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeSignals()
		second := SecondSignal(s.ctx)
		s.send(os.Interrupt)
		s.send(os.Interrupt) // the same Ctrl-C, from the parent process
		advance(time.Hour)
		if second.Err() != nil || s.released.Load() {
			t.Fatalf("after one signal and its echo: %v, released %t", second.Err(), s.released.Load())
		}
		s.send(os.Interrupt)
		if second.Err() == nil || s.released.Load() {
			t.Errorf("after the second signal: %v, released %t", second.Err(), s.released.Load())
		}
		advance(SignalGap)
		s.send(os.Interrupt)
		if !s.released.Load() {
			t.Error("the third signal does not terminate the process")
		}
	})
}

func TestOnlyUrgentSignalsCountTwice(t *testing.T) {
	for sig, want := range map[os.Signal]bool{syscall.SIGHUP: true, syscall.SIGQUIT: true, syscall.SIGTERM: false, os.Interrupt: false} {
		synctest.Test(t, func(t *testing.T) {
			s := newFakeSignals()
			second := SecondSignal(s.ctx)
			s.ctx.Value(signalsKey{}).(*signals).urgentWanted.Store(true)
			s.send(sig)
			if got := second.Err() != nil; got != want || s.ctx.Err() == nil {
				t.Errorf("%v: counts twice is %t", sig, got)
			}
			s.kill()
		})
	}
}

func TestAHangupTerminatesTheProcessUnlessTheCommandTakesIt(t *testing.T) {
	t.Cleanup(func() { hangupsTaken.Store(false) })
	for _, isTaken := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			hangupsTaken.Store(isTaken)
			s := newFakeSignals()
			s.send(syscall.SIGHUP)
			if s.released.Load() == isTaken || s.ctx.Err() != nil {
				t.Errorf("taken is %t: terminated is %t, and the context has %v", isTaken, s.released.Load(), s.ctx.Err())
			}
			s.kill()
		})
	}
}

func TestAContextWithoutSignals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		CatchUrgentSignals(ctx)
		EndByInterrupt(ctx, codeInterrupted) // must return, as no SIGINT has arrived
		began := time.Now()
		<-SignalGapOver(ctx)
		if time.Since(began) != 200*time.Millisecond || SecondSignal(ctx).Err() != nil || FirstSignal(ctx) != syscall.SIGTERM {
			t.Errorf("the gap is %v, and the signal %v", time.Since(began), FirstSignal(ctx))
		}
	})
}

func TestSIGINTIsReraisedOnlyForAnInterruptedProgram(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeSignals()
		EndByInterrupt(s.ctx, 130) // the signal has only reached the user's program
		s.send(os.Interrupt)
		EndByInterrupt(s.ctx, 129)
		EndByInterrupt(s.ctx, 0)
		s.kill()
	})
}
