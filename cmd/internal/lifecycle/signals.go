package lifecycle

import (
	"context"
	"os"
	"os/signal"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk/tempdir"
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
	urgentWanted atomic.Bool
}

type signalsKey struct{}

// hangupsTaken is set by NotifyHangups. Like the handling of a signal, it applies to the whole process.
var hangupsTaken atomic.Bool

// untilSignal returns a context that is canceled by SIGINT or SIGTERM. A second signal terminates
// the process, and so does SIGHUP.
func untilSignal() context.Context {
	incoming := make(chan os.Signal, 1)
	signal.Notify(incoming, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) {
		signal.Notify(incoming, syscall.SIGHUP)
	}
	return watchSignals(incoming, terminate)
}

// watchSignals implements untilSignal. It calls terminate with the signal that must end the process.
func watchSignals(incoming chan os.Signal, terminate func(os.Signal)) context.Context {
	second, endSecond := context.WithCancel(context.Background())
	s := &signals{incoming: incoming, gapOver: make(chan struct{}), second: second}
	first, endFirst := context.WithCancel(context.WithValue(context.Background(), signalsKey{}, s))
	go func() { terminate(s.watch(endFirst, endSecond)) }()
	return first
}

// watch handles signals until one must end the process, and returns that one.
func (s *signals) watch(endFirst, endSecond func()) os.Signal {
	sig, isFatal := s.next()
	if isFatal {
		return sig
	}
	s.first.Store(sig)
	if IsUrgent(sig) {
		endSecond()
	}
	skipDuplicates(s.incoming, endFirst)
	close(s.gapOver)
	sig, isFatal = s.next()
	if isFatal || !s.secondWanted.Load() {
		return sig
	}
	skipDuplicates(s.incoming, endSecond)
	sig, _ = s.next()
	return sig
}

// next waits for a signal that stops the command. isFatal means that the command does not handle it.
func (s *signals) next() (sig os.Signal, isFatal bool) {
	for {
		sig = <-s.incoming
		if sig != syscall.SIGHUP || !hangupsTaken.Load() {
			return sig, IsUrgent(sig) && !s.urgentWanted.Load()
		}
	}
}

// signalCode plus the number of a signal is the exit code with which a shell reports that signal.
const signalCode = 128

// terminate ends the process as the default action of sig would, but removes the temporary files first.
func terminate(sig os.Signal) {
	tempdir.RemoveAll()
	raise(sig)
	// The process was started with the signal ignored, is the first of a container, or runs on Windows.
	number, _ := sig.(syscall.Signal)
	os.Exit(signalCode + int(number)) //nolint:forbidigo // this package owns the process
}

// raise sends sig to this process, with the action that it had at the start.
func raise(sig os.Signal) {
	signal.Reset(sig)
	if self, err := os.FindProcess(os.Getpid()); err == nil && self.Signal(sig) == nil {
		time.Sleep(SignalGap) // The signal may be delivered to another thread.
	}
}

// NotifyHangups sends SIGHUP to c, for a command that reloads its configuration. From then on, that signal
// never stops the command. Call signal.Stop before closing c.
func NotifyHangups(c chan<- os.Signal) {
	hangupsTaken.Store(true)
	signal.Notify(c, syscall.SIGHUP)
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
	if !ok {
		return
	}
	s.urgentWanted.Store(true)
	for _, sig := range urgentSignals {
		if !signal.Ignored(sig) {
			signal.Notify(s.incoming, sig)
		}
	}
}

// codeInterrupted is the exit code of a program killed by SIGINT.
const codeInterrupted = 130

// NoteLeftOut records that a signal has ended the wait for late recipients. The command may still succeed, but
// EndByInterrupt treats it as unfinished, so that Ctrl-C does not make a script send its next message sooner.
func NoteLeftOut(ctx context.Context) {
	if s, ok := ctx.Value(streamsKey{}).(*Streams); ok {
		s.hasLeftOut.Store(true)
	}
}

// EndByInterrupt re-raises SIGINT if that signal canceled ctx, and either killed the user's program or made
// the command fail in the foreground of a terminal. A shell aborts its loop or script only if the child dies
// from the signal. code is the result of Streams.Finish.
func EndByInterrupt(ctx context.Context, code int) {
	if FirstSignal(ctx) != os.Interrupt {
		return
	}
	s, hasStreams := ctx.Value(streamsKey{}).(*Streams)
	isUnfinished := code == codeFailure || (hasStreams && s.hasLeftOut.Load())
	hasFailedByCtrlC := isUnfinished && isInForeground()
	if code == codeInterrupted || hasFailedByCtrlC {
		raise(os.Interrupt)
	}
}
