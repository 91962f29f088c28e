package lifecycle

import (
	"context"
	"os"
	"os/signal"
	"slices"
	"sync/atomic"
	"syscall"
	"time"
)

// SignalGap is the window within which repeated signals count as one, because both the terminal and
// the parent process may forward the same Ctrl-C.
const SignalGap = 200 * time.Millisecond

// signals is the value of signalsKey in the context of OwnProcess.
type signals struct {
	incoming     chan os.Signal
	first        atomic.Value    // an os.Signal; set before that context is canceled
	gapOver      chan struct{}   // closed when the next signal counts as the second
	second       context.Context // canceled by the second signal, if secondWanted
	secondWanted atomic.Bool
}

type signalsKey struct{}

// untilSignal returns a context that is canceled by SIGINT or SIGTERM. A second signal terminates
// the process.
func untilSignal() context.Context {
	incoming := make(chan os.Signal, 1)
	signal.Notify(incoming, os.Interrupt, syscall.SIGTERM)
	return watchSignals(incoming, func() { signal.Stop(incoming) })
}

// watchSignals implements untilSignal. It calls release when the next signal should terminate the
// process.
func watchSignals(incoming chan os.Signal, release func()) context.Context {
	second, endSecond := context.WithCancel(context.Background())
	s := &signals{incoming: incoming, gapOver: make(chan struct{}), second: second}
	first, endFirst := context.WithCancel(context.WithValue(context.Background(), signalsKey{}, s))
	go func() {
		defer release()
		sig := <-incoming
		s.first.Store(sig)
		if IsUrgent(sig) {
			endSecond()
		}
		skipDuplicates(incoming, endFirst)
		close(s.gapOver)
		if s.secondWanted.Load() {
			<-incoming
			skipDuplicates(incoming, endSecond)
		}
	}()
	return first
}

// skipDuplicates calls end, and then discards signals for SignalGap.
func skipDuplicates(incoming <-chan os.Signal, end func()) {
	gap := time.After(SignalGap)
	end()
	for {
		select {
		case <-incoming:
		case <-gap:
			return
		}
	}
}

// FirstSignal returns the signal that canceled a command's context, or SIGTERM if there was none.
func FirstSignal(ctx context.Context) os.Signal {
	if s, ok := ctx.Value(signalsKey{}).(*signals); ok {
		if first, ok := s.first.Load().(os.Signal); ok {
			return first
		}
	}
	return syscall.SIGTERM
}

// SecondSignal returns a context that is canceled by the second signal. After it is called, it
// takes a third signal to terminate the process. ctx is the command's context.
func SecondSignal(ctx context.Context) context.Context {
	s, ok := ctx.Value(signalsKey{}).(*signals)
	if !ok {
		return context.Background()
	}
	s.secondWanted.Store(true)
	return s.second
}

// SignalGapOver returns a channel that is closed SignalGap after the first signal. A command must not
// prompt for a second signal before then, because it would be discarded. ctx is the command's
// context, which must already be done.
func SignalGapOver(ctx context.Context) <-chan struct{} {
	if s, ok := ctx.Value(signalsKey{}).(*signals); ok {
		return s.gapOver
	}
	over := make(chan struct{})
	time.AfterFunc(SignalGap, func() { close(over) })
	return over
}

// urgentSignals terminate the process immediately, unless the command has called
// CatchUrgentSignals.
var urgentSignals = []os.Signal{syscall.SIGHUP, syscall.SIGQUIT}

// IsUrgent reports whether sig is SIGHUP or SIGQUIT.
func IsUrgent(sig os.Signal) bool { return slices.Contains(urgentSignals, sig) }

// CatchUrgentSignals makes SIGHUP and SIGQUIT count as the first and second signal together, so
// that a command can stop its programs when the terminal closes. It respects nohup.
func CatchUrgentSignals(ctx context.Context) {
	s, ok := ctx.Value(signalsKey{}).(*signals)
	for _, sig := range urgentSignals {
		if ok && !signal.Ignored(sig) {
			signal.Notify(s.incoming, sig)
		}
	}
}

// codeInterrupted is the exit code of a program killed by SIGINT.
const codeInterrupted = 130

// EndByInterrupt re-raises SIGINT if that signal canceled ctx and killed the user's program. A
// shell aborts its loop or script only if the child dies from the signal.
func EndByInterrupt(ctx context.Context, code int) {
	if code != codeInterrupted || ctx.Err() == nil || FirstSignal(ctx) != os.Interrupt {
		return
	}
	signal.Reset(os.Interrupt)
	if self, err := os.FindProcess(os.Getpid()); err == nil && self.Signal(os.Interrupt) == nil {
		time.Sleep(SignalGap) // The signal may be delivered to another thread.
	}
}
