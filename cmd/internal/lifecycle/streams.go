package lifecycle

import (
	"context"
	"io"
	"log"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// Streams owns the standard output and standard error of one command.
//
// By default, standard output carries the command's results: a write applies backpressure, and its
// failure stops the command as a signal does. Standard error carries diagnostics, which neither block
// nor fail. [PrintsDiagnostics], [PrintsEvents] and [RelaysErrors] declare the exceptions. After a signal,
// output that makes no progress for StallTimeout is abandoned.
type Streams struct {
	stdout, stderr *output
	signaled       context.Context // like stopping, but not canceled by a failed write
	stopping       context.Context // the command's context
	stop           context.CancelCauseFunc
	second         context.Context // canceled by the second signal
	hasLeftOut     atomic.Bool     // see NoteLeftOut
}

type streamsKey struct{}

// OwnProcess takes over the signals and the standard streams of the process, including the default
// logger. It returns the context for the command, which SIGINT, SIGTERM and a failed write of results
// cancel. A second signal terminates the process.
func OwnProcess() (context.Context, *Streams) {
	// A write to a closed pipe must fail instead of killing the process. Unlike an ignored signal, a
	// caught one has its default action again in child processes.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	ctx, s := OwnStreams(untilSignal(), os.Stdout, os.Stderr)
	log.SetOutput(s.stderr)
	return ctx, s
}

// OwnStreams is like OwnProcess for a command that shares its process. The end of ctx stands for a signal.
func OwnStreams(ctx context.Context, stdout, stderr io.Writer) (context.Context, *Streams) {
	s := &Streams{second: context.Background()}
	if caught, ok := ctx.Value(signalsKey{}).(*signals); ok {
		s.second = caught.second
	}
	s.signaled = context.WithValue(ctx, streamsKey{}, s)
	s.stopping, s.stop = context.WithCancelCause(s.signaled)
	s.stdout = newOutput(s, "standard output", stdout)
	s.stderr = newOutput(s, "standard error", stderr)
	s.stderr.isDiagnostics = true
	return s.stopping, s
}

// Stdout returns standard output.
func (s *Streams) Stdout() io.Writer { return s.stdout }

// Stderr returns standard error.
func (s *Streams) Stderr() io.Writer { return s.stderr }

// PrintsDiagnostics declares that the command is a daemon whose standard output only describes its work.
// From then on, writes to it neither block nor fail. ctx is the command's context.
func PrintsDiagnostics(ctx context.Context) {
	if s, ok := ctx.Value(streamsKey{}).(*Streams); ok {
		s.stdout.setDiagnostics(true)
	}
}

// PrintsEvents is like PrintsDiagnostics for a daemon whose reader acts on every line. A full queue applies
// backpressure instead of dropping lines, and the command fails if it has to abandon the reader.
func PrintsEvents(ctx context.Context) {
	if s, ok := ctx.Value(streamsKey{}).(*Streams); ok {
		s.stdout.mu.Lock()
		defer s.stdout.mu.Unlock()
		s.stdout.isDiagnostics = true
		s.stdout.awaitsReader = true
	}
}

// RelaysErrors declares that the command copies another program's standard error to its own. From then
// on, writes to it apply backpressure instead of dropping lines. ctx is the command's context.
func RelaysErrors(ctx context.Context) {
	if s, ok := ctx.Value(streamsKey{}).(*Streams); ok {
		s.stderr.setDiagnostics(false)
	}
}

// OutputError returns the error with which standard output has failed or was abandoned, or nil. It
// matches ErrOutput. ctx is the command's context.
func OutputError(ctx context.Context) error {
	s, ok := ctx.Value(streamsKey{}).(*Streams)
	if !ok {
		return nil
	}
	s.stdout.mu.Lock()
	defer s.stdout.mu.Unlock()
	return s.stdout.err
}

// OutlivingOutput returns the command's context ctx, except that only a signal cancels it. It is for a command that
// decides itself when to stop after a write has failed.
func OutlivingOutput(ctx context.Context) context.Context {
	if s, ok := ctx.Value(streamsKey{}).(*Streams); ok {
		return s.signaled
	}
	return ctx
}

// AbandonOutput makes the current and all later writes to standard output fail, as if a signal had been followed
// by StallTimeout without progress. ctx is the command's context.
func AbandonOutput(ctx context.Context) {
	if s, ok := ctx.Value(streamsKey{}).(*Streams); ok {
		s.stdout.mu.Lock()
		defer s.stdout.mu.Unlock()
		s.stdout.fail(errStalled)
	}
}

// Terminal returns w as a full-screen program needs it: if w has a file, the result also has the methods
// with which the program finds and configures its terminal.
func Terminal(w io.Writer) io.Writer {
	if f := console.FileOf(w); f != nil {
		return terminal{w, f}
	}
	return w
}

type terminal struct {
	io.Writer
	file *os.File
}

func (t terminal) Read(p []byte) (int, error) { return t.file.Read(p) }
func (t terminal) Close() error               { return t.file.Close() }
func (t terminal) Fd() uintptr                { return t.file.Fd() }
