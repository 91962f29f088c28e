package pipe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
)

// withOutput runs a test in virtual time, with an output whose client reads only when told to.
func withOutput(t *testing.T, test func(t *testing.T, o *output, client *io.PipeReader)) {
	synctest.Test(t, func(t *testing.T) {
		r, w := io.Pipe()
		defer r.Close()
		test(t, newOutput(w), r)
	})
}

func lineOfSize(size int) []byte { return []byte(strings.Repeat("x", size-1) + "\n") }

func consume(client io.Reader, bytes int64) {
	io.CopyN(io.Discard, client, bytes)
	synctest.Wait()
}

func wantDuration(t *testing.T, want time.Duration, action func()) {
	t.Helper()
	began := time.Now()
	if action(); time.Since(began) != want {
		t.Errorf("took %v, want %v", time.Since(began), want)
	}
}

func TestWritesEndAtLineBoundaries(t *testing.T) {
	withOutput(t, func(t *testing.T, o *output, client *io.PipeReader) {
		o.notify(t.Context(), append(lineOfSize(3000), lineOfSize(5000)...))
		for _, want := range []int{3000, 4096, 904} {
			if n, _ := client.Read(make([]byte, 10_000)); n != want {
				t.Errorf("a write of %d bytes, want %d", n, want)
			}
		}
	})
}

func TestEventsAreDroppedUntilTheQueueIsHalfEmpty(t *testing.T) {
	withOutput(t, func(t *testing.T, o *output, client *io.PipeReader) {
		event := lineOfSize(1)
		wantDuration(t, 0, func() {
			o.sendEvent(t.Context(), lineOfSize(maxQueued-1), 0)
			o.sendEvent(t.Context(), event, 0)
		})
		wantDuration(t, 2*time.Second, func() {
			if !o.sendEvent(t.Context(), event, 0) {
				t.Error("the start of the gap was not reported")
			}
		})
		consume(client, maxQueued/2-writeSize)
		if o.sendEvent(t.Context(), event, 0) || o.dropped != 2 {
			t.Errorf("within the gap: %d dropped", o.dropped)
		}
		consume(client, writeSize)
		o.sendEvent(t.Context(), []byte("next\n"), 0)
		const want = `{"jsonrpc":"2.0","method":"event","params":{"type":"DROPPED","count":2}}` + "\nnext\n"
		if got := string(o.queue[maxQueued/2:]); got != want {
			t.Errorf("the queue ends with %q", got)
		}
	})
}

func TestProgressKeepsAnEventWaiting(t *testing.T) {
	// The client reads that many bytes every 900 ms, eight times.
	for bytes, want := range map[int64]time.Duration{
		0:                2 * time.Second,
		writeSize:        5 * time.Second,
		minProgressBytes: 9200 * time.Millisecond,
	} {
		withOutput(t, func(t *testing.T, o *output, client *io.PipeReader) {
			o.notify(t.Context(), lineOfSize(maxQueued+10*minProgressBytes))
			for i := range time.Duration(8) {
				defer time.AfterFunc((i+1)*900*time.Millisecond, func() { io.CopyN(io.Discard, client, bytes) }).Stop()
			}
			wantDuration(t, want, func() { o.sendEvent(t.Context(), lineOfSize(1), 0) })
			if err := o.offer(t.Context(), lineOfSize(1)); err != errStalled || time.Since(o.lastWrite) != 2*time.Second {
				t.Errorf("offer returned %v, %v after the last write", err, time.Since(o.lastWrite))
			}
		})
	}
}

func TestResponsesWaitOnlyForResponses(t *testing.T) {
	withOutput(t, func(t *testing.T, o *output, client *io.PipeReader) {
		o.notify(t.Context(), lineOfSize(maxQueued))
		wantDuration(t, 0, func() { o.respond(t.Context(), lineOfSize(maxQueued)) })
		time.AfterFunc(time.Minute, func() { io.CopyN(io.Discard, client, 2*maxQueued-writeSize) })
		time.AfterFunc(time.Hour, func() { io.CopyN(io.Discard, client, writeSize) })
		wantDuration(t, time.Hour, func() { o.respond(t.Context(), lineOfSize(maxQueued)) })
		time.AfterFunc(time.Minute, o.markInputEnded)
		wantDuration(t, time.Minute, func() { o.respond(t.Context(), lineOfSize(1)) })
		if o.responseBytes != maxQueued+1 {
			t.Errorf("%d bytes of responses", o.responseBytes)
		}
	})
}

func TestANotificationWaitsUntilTheInputEnds(t *testing.T) {
	withOutput(t, func(t *testing.T, o *output, _ *io.PipeReader) {
		o.notify(t.Context(), lineOfSize(maxQueued))
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := o.notify(ctx, lineOfSize(1)); !errors.Is(err, context.DeadlineExceeded) || o.sendEvent(ctx, lineOfSize(1), 0) {
			t.Errorf("after cancellation: %v, or a gap was reported", err)
		}
		time.AfterFunc(time.Hour, o.markInputEnded)
		wantDuration(t, time.Hour+stallTimeout, func() {
			if err := o.notify(t.Context(), lineOfSize(1)); err != errStalled || len(o.queue) != maxQueued {
				t.Errorf("%v, with %d bytes queued", err, len(o.queue))
			}
		})
	})
}

func TestClosingTheOutput(t *testing.T) {
	const unread = "could not deliver 1 message: the client did not read them"
	for name, c := range map[string]struct {
		isResponse, isRead, isCanceled bool
		messages                       int
		writeErr                       error
		took                           time.Duration
		want                           string
	}{
		"read":             {isResponse: true, isRead: true, want: "<nil>"},
		"unread response":  {isResponse: true, took: 30 * time.Second, want: "the client did not read its last responses"},
		"unread event":     {took: 2 * time.Second, want: "<nil>"},
		"unread message":   {messages: 1, took: 2 * time.Second, want: unread},
		"interrupted":      {isResponse: true, isCanceled: true, took: lifecycle.StallTimeout, want: "cannot write to standard output: the reader is not reading"},
		"client exited":    {isResponse: true, writeErr: syscall.EPIPE, want: "<nil>"},
		"exited too early": {messages: 1, writeErr: syscall.EPIPE, want: unread},
		"write failed":     {writeErr: errors.New("disk full"), want: "cannot write to standard output: disk full"},
	} {
		synctest.Test(t, func(t *testing.T) {
			client, stdout := io.Pipe()
			defer client.Close()
			signaled, signal := context.WithCancel(t.Context())
			defer signal()
			ctx, streams := lifecycle.OwnStreams(signaled, stdout, io.Discard)
			o := newOutput(streams.Stdout())
			if c.isResponse {
				o.respond(ctx, lineOfSize(5))
			} else {
				o.sendEvent(ctx, lineOfSize(5), c.messages)
			}
			switch {
			case c.isRead:
				consume(client, 5)
			case c.isCanceled:
				signal()
			case c.writeErr != nil:
				client.CloseWithError(c.writeErr)
			}
			wantDuration(t, c.took, func() {
				if got := fmt.Sprint(o.close(lifecycle.OutlivingOutput(ctx))); got != c.want {
					t.Errorf("%s: got %q", name, got)
				}
			})
		})
	}
}
