package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// A reader is the other end of a stream.
type reader struct {
	mu      sync.Mutex
	text    strings.Builder
	delay   time.Duration // how long each write takes
	err     error         // the result of each write
	resumed chan struct{} // if not nil, writes block until it is closed
}

func (r *reader) Write(p []byte) (int, error) {
	r.mu.Lock()
	delay, err, resumed := r.delay, r.err, r.resumed
	r.mu.Unlock()
	time.Sleep(delay)
	if resumed != nil {
		<-resumed
	}
	if err != nil {
		return 0, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text.Write(p)
}

func (r *reader) String() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.text.String()
}

func (r *reader) fail(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.err = err
}

// block blocks writes until resume is called or the test ends.
func (r *reader) block(t *testing.T) (resume func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	resumed := make(chan struct{})
	r.resumed = resumed
	resume = sync.OnceFunc(func() { close(resumed) })
	t.Cleanup(resume)
	return resume
}

// A command has streams that a test controls.
type command struct {
	*Streams
	ctx      context.Context
	signals  *fakeSignals
	out, err reader
}

// simulate runs test in virtual time.
func simulate(t *testing.T, test func(*testing.T, *command)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &command{signals: newFakeSignals()}
		c.ctx, c.Streams = OwnStreams(c.signals.ctx, &c.out, &c.err)
		test(t, c)
		c.signals.kill()
		advance(time.Minute) // An abandoned write may still be sleeping.
	})
}

// printAsync writes text, and sends the error when the write returns.
func printAsync(w io.Writer, text string) <-chan error {
	done := make(chan error, 1)
	go func() {
		_, err := io.WriteString(w, text)
		done <- err
	}()
	synctest.Wait()
	return done
}

func numberedLines(n int) string {
	var text strings.Builder
	for i := range n {
		fmt.Fprintf(&text, "%099d\n", i)
	}
	return text.String()
}

func TestBlockedResultsAreBackpressureUntilASignal(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		c.out.block(t)
		done := printAsync(c.Stdout(), "a\nb\n")
		advance(time.Hour)
		c.signals.send(syscall.SIGTERM)
		advance(StallTimeout - 1)
		if len(done) > 0 {
			t.Fatalf("the write has returned before the timeout: %v", <-done)
		}
		advance(stallPoll + 1)
		if len(done) == 0 {
			t.Fatal("the write is still blocked after the timeout")
		}
		if err := <-done; !errors.Is(err, ErrOutput) || !errors.Is(OutputError(c.ctx), err) {
			t.Errorf("the write returns %v, and OutputError %v", err, OutputError(c.ctx))
		}
		if _, err := io.WriteString(c.Stdout(), "c\n"); !errors.Is(err, ErrOutput) {
			t.Errorf("a later write returns %v", err)
		}
		if code := c.Finish(0, ""); code != 1 {
			t.Errorf("the exit code is %d", code)
		}
		if want := "zyre: cannot write to standard output: the reader is not reading; 3 lines not written\n"; c.err.String() != want {
			t.Errorf("standard error is %q, want %q", &c.err, want)
		}
	})
}

func TestASlowReaderGetsEverythingAfterASignal(t *testing.T) {
	for _, isDaemon := range []bool{false, true} {
		simulate(t, func(t *testing.T, c *command) {
			c.stdout.setDiagnostics(isDaemon)
			c.out.delay = StallTimeout - stallPoll
			c.signals.send(syscall.SIGTERM)
			text := numberedLines(1000) + strings.Repeat("x", 10*pieceSize) + "\n"
			if err := <-printAsync(c.Stdout(), text); err != nil {
				t.Errorf("daemon is %t: the write returns %v", isDaemon, err)
			}
			if code := c.Finish(0, ""); code != 0 || c.out.String() != text {
				t.Errorf("daemon is %t: exit code %d, with %d of %d bytes", isDaemon, code, len(c.out.String()), len(text))
			}
		})
	}
}

func TestTheSecondSignalEndsTheWaitForASlowReader(t *testing.T) {
	for _, delay := range []time.Duration{stallPoll / 2, 3 * stallPoll} {
		simulate(t, func(t *testing.T, c *command) {
			SecondSignal(c.ctx)
			c.out.delay = delay
			c.signals.send(syscall.SIGTERM)
			advance(SignalGap)
			c.signals.send(syscall.SIGTERM)
			began := time.Now()
			for line := range strings.Lines(numberedLines(100)) {
				_, _ = io.WriteString(c.Stdout(), line)
			}
			if took := time.Since(began); took > maxOvertime+stallPoll {
				t.Errorf("delay %v: the writes took %v", delay, took)
			}
			if written := strings.Count(c.out.String(), "\n"); written+linesLost(c.ctx) != 100 {
				t.Errorf("delay %v: %d lines were written, and %d lost", delay, written, linesLost(c.ctx))
			}
		})
	}
}

func TestAbandonedResultsEndWithAWholeLine(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		c.out.delay = time.Second
		done := printAsync(c.Stdout(), numberedLines(1000))
		advance(3 * time.Second)
		c.out.block(t)
		c.signals.send(syscall.SIGTERM)
		<-done
		written := 1000 - linesLost(c.ctx)
		if written == 0 || written == 1000 || c.out.String() != numberedLines(written) {
			t.Errorf("%d lines are counted as written, and the reader has %d bytes", written, len(c.out.String()))
		}
	})
}

func TestAFailedWriteOfResultsStopsTheCommand(t *testing.T) {
	for _, tc := range []struct {
		cause  error
		code   int
		stderr string
	}{
		{errors.New("disk full"), 1, "zyre: another error\nzyre: cannot write to standard output: disk full; 1 line not written\n"},
		{syscall.EPIPE, 141, ""},
	} {
		simulate(t, func(t *testing.T, c *command) {
			c.out.fail(&os.PathError{Op: "write", Path: "/dev/stdout", Err: tc.cause})
			err := <-printAsync(c.Stdout(), "a\n")
			if !errors.Is(err, tc.cause) || !errors.Is(context.Cause(c.ctx), ErrOutput) {
				t.Fatalf("%v: the write returns %v, and the context has %v", tc.cause, err, context.Cause(c.ctx))
			}
			code := c.Finish(0, "zyre: another error\n"+err.Error()+"\ninterrupted\n")
			if code != tc.code || c.err.String() != tc.stderr {
				t.Errorf("%v: exit code %d, and standard error %q", tc.cause, code, &c.err)
			}
		})
	}
}

func TestTheErrorThatFollowsAFailedWriteNamesTheProgram(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		c.out.fail(errors.New("disk full"))
		err := <-printAsync(c.Stdout(), "a\n")
		c.Finish(1, "zyre: "+err.Error()+"\nanother error\n")
		if got := c.err.String(); !strings.HasPrefix(got, "zyre: another error\n") {
			t.Errorf("standard error is %q", got)
		}
	})
}

func TestBlockedDiagnosticsAreDroppedAndCounted(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		resume := c.err.block(t)
		const lines, kept = 20_000, maxQueuedDiagnostics/100 + 1
		began := time.Now()
		for text := numberedLines(lines); text != ""; { // The writes ignore the ends of lines.
			n, err := io.WriteString(c.Stderr(), text[:min(len(text), 777)])
			if err != nil {
				t.Fatalf("the write returns %v", err)
			}
			text = text[n:]
		}
		if took := time.Since(began); took != maxDiagnosticWait {
			t.Errorf("the writes took %v", took)
		}
		resume()
		synctest.Wait()
		report := fmt.Sprintf("zyre: dropped %d lines of standard error: the reader was too far behind\n", lines-kept)
		if got := c.err.String(); got != numberedLines(kept)+report {
			t.Errorf("the reader has %d bytes that end with %q, want %q", len(got), got[len(got)-200:], report)
		}
	})
}

func TestAnEndlessLineOfDiagnosticsIsLimited(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		resume := c.err.block(t)
		for range 4 * maxQueuedDiagnostics / pieceSize {
			_, _ = io.WriteString(c.Stderr(), strings.Repeat("x", pieceSize))
		}
		_, _ = io.WriteString(c.Stderr(), "\n")
		resume()
		synctest.Wait()
		want := strings.Repeat("x", 2*maxQueuedDiagnostics) + "\nzyre: dropped 1 line of standard error: the reader was too far behind\n"
		if got := c.err.String(); got != want {
			t.Errorf("the reader has %d bytes that end with %q", len(got), got[len(got)-100:])
		}
	})
}

func TestADaemonSurvivesFailedOutput(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		PrintsDiagnostics(c.ctx)
		c.out.fail(errors.New("disk full"))
		for range 3 {
			if _, err := io.WriteString(c.Stdout(), "lost\n"); err != nil || c.ctx.Err() != nil {
				t.Fatalf("the write returns %v, and the context has %v", err, c.ctx.Err())
			}
		}
		c.out.fail(nil)
		_, _ = io.WriteString(c.Stdout(), "kept\n")
		if code := c.Finish(0, ""); code != 0 || c.out.String() != "kept\n" {
			t.Errorf("exit code %d, and standard output %q", code, &c.out)
		}
		const want = "zyre: cannot write to standard output: disk full; continuing without it\nzyre: dropped 3 lines of standard output: disk full\n"
		if c.err.String() != want {
			t.Errorf("standard error is %q", &c.err)
		}
	})
}

func TestADaemonExitsWithABlockedLogWithoutASignal(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		PrintsDiagnostics(c.ctx)
		c.err.block(t)
		if code := c.Finish(1, "zyre: failed\n"); code != 1 {
			t.Errorf("the exit code is %d", code)
		}
	})
}

func TestAFailedDaemonExitsWithBlockedOutputWithoutASignal(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		PrintsDiagnostics(c.ctx)
		c.out.block(t)
		_, _ = io.WriteString(c.Stdout(), "a\n")
		if code := c.Finish(3, "zyre: failed\n"); code != 3 {
			t.Errorf("the exit code is %d", code)
		}
		if !strings.HasSuffix(c.err.String(), "zyre: failed\n") {
			t.Errorf("standard error is %q", &c.err)
		}
	})
}

func TestADaemonKeepsItsQueuedOutputUntilASignal(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		PrintsDiagnostics(c.ctx)
		c.out.block(t)
		_, _ = io.WriteString(c.Stdout(), "a\nb\n")
		code := make(chan int, 1)
		go func() { code <- c.Finish(0, "") }()
		advance(time.Hour)
		if len(code) > 0 {
			t.Fatal("the output was abandoned without a signal")
		}
		c.signals.send(syscall.SIGTERM)
		if got := <-code; got != 0 {
			t.Errorf("the exit code is %d", got)
		}
		if want := "zyre: dropped 2 lines of standard output: the reader is not reading\n"; c.err.String() != want {
			t.Errorf("standard error is %q", &c.err)
		}
	})
}

func TestTheLastMessageWaitsUntilASignal(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		c.err.block(t)
		code := make(chan int, 1)
		go func() { code <- c.Finish(2, "zyre: wrong\n") }()
		advance(time.Hour)
		if len(code) > 0 {
			t.Fatal("the message was abandoned without a signal")
		}
		c.signals.send(os.Interrupt)
		if got := <-code; got != 2 {
			t.Errorf("the exit code is %d", got)
		}
	})
}

func TestRelayedErrorsAreNotDropped(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		RelaysErrors(c.ctx)
		c.err.delay = time.Second
		text := numberedLines(20_000)
		if err := <-printAsync(c.Stderr(), text); err != nil || c.err.String() != text {
			t.Errorf("the write returns %v, with %d of %d bytes", err, len(c.err.String()), len(text))
		}
		c.err.fail(errors.New("disk full"))
		<-printAsync(c.Stderr(), "a\n")
		if c.ctx.Err() != nil {
			t.Error("a failure of standard error has stopped the command")
		}
		if code := c.Finish(0, ""); code != 1 {
			t.Errorf("the exit code is %d", code)
		}
	})
}

// linesLost returns how many lines of results were not written to standard output, including those
// that the command wrote after the failure. ctx is the command's context.
func linesLost(ctx context.Context) int {
	s, ok := ctx.Value(streamsKey{}).(*Streams)
	if !ok {
		return 0
	}
	s.stdout.mu.Lock()
	defer s.stdout.mu.Unlock()
	return s.stdout.lost
}

func TestEventsWaitForASlowReader(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		PrintsEvents(c.ctx)
		resume := c.out.block(t)
		lines := numberedLines(maxQueuedDiagnostics/100 + 1)
		<-printAsync(c.Stdout(), lines)
		done := printAsync(c.Stdout(), "last\n")
		advance(time.Minute)
		if len(done) > 0 {
			t.Error("a full queue applies no backpressure")
		}
		resume()
		<-done
		if code := c.Finish(0, ""); code != 0 || c.out.String() != lines+"last\n" {
			t.Errorf("exit code %d after %d bytes, stderr %q", code, len(c.out.String()), &c.err)
		}
	})
}

func TestAFailedCommandStillWaitsForTheReaderOfItsEvents(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		PrintsEvents(c.ctx)
		time.AfterFunc(time.Minute, c.out.block(t))
		<-printAsync(c.Stdout(), "event\n")
		if code := c.Finish(1, ""); code != 1 || c.out.String() != "event\n" {
			t.Errorf("exit code %d, stdout %q", code, &c.out)
		}
	})
}

func TestAbandonedEventsAreAFailure(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		PrintsEvents(c.ctx)
		c.out.block(t)
		<-printAsync(c.Stdout(), numberedLines(11000))
		done := printAsync(c.Stdout(), "last\n")
		c.signals.send(syscall.SIGTERM)
		<-done
		if code := c.Finish(0, ""); code != 1 || !strings.Contains(c.err.String(), "11001 lines not written") {
			t.Errorf("exit code %d, stderr %q", code, &c.err)
		}
	})
}

func TestAFailedWriteOfEventsIsOnlyReported(t *testing.T) {
	simulate(t, func(t *testing.T, c *command) {
		PrintsEvents(c.ctx)
		c.out.fail(syscall.EPIPE)
		if err := <-printAsync(c.Stdout(), "event\n"); err != nil || c.ctx.Err() != nil {
			t.Errorf("the write returned %v, and the context has %v", err, c.ctx.Err())
		}
		if code := c.Finish(0, ""); code != 0 || !strings.Contains(c.err.String(), "dropped 1 line") {
			t.Errorf("exit code %d, stderr %q", code, &c.err)
		}
	})
}
