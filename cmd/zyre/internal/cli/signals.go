package cli

import (
	"context"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"
)

// SignalGap is the time within which signals count as one, because the terminal and the
// parent process may both pass on the same Ctrl-C.
const SignalGap = 200 * time.Millisecond

// signals is the value of signalsKey in the context of Main.
type signals struct {
	first        os.Signal       // set before that context ends
	second       context.Context // ends with the second signal, if that is wanted
	secondWanted atomic.Bool
}

type signalsKey struct{}

// untilSignal returns a context that ends with SIGINT or SIGTERM. The next signal ends the process.
func untilSignal() context.Context {
	incoming := make(chan os.Signal, 1)
	signal.Notify(incoming, os.Interrupt, syscall.SIGTERM)
	second, endSecond := context.WithCancel(context.Background())
	s := &signals{second: second}
	first, endFirst := context.WithCancel(context.WithValue(context.Background(), signalsKey{}, s))
	go func() {
		defer signal.Stop(incoming)
		s.first = <-incoming
		skipEchoes(incoming, endFirst)
		if s.secondWanted.Load() {
			<-incoming
			skipEchoes(incoming, endSecond)
		}
	}()
	return first
}

// skipEchoes calls end, and drops the signals of the next SignalGap.
func skipEchoes(incoming <-chan os.Signal, end func()) {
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

// FirstSignal returns the signal that has ended the context of a command.
func FirstSignal(ctx context.Context) os.Signal {
	if s, ok := ctx.Value(signalsKey{}).(*signals); ok && s.first != nil {
		return s.first
	}
	return syscall.SIGTERM
}

// SecondSignal returns a context that ends with the second signal. It is then the third one that
// ends the process. ctx is that of the command.
func SecondSignal(ctx context.Context) context.Context {
	s, ok := ctx.Value(signalsKey{}).(*signals)
	if !ok {
		return context.Background()
	}
	s.secondWanted.Store(true)
	return s.second
}
