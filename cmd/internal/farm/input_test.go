package farm

import (
	"context"
	"io"
	"strings"
	"testing"
	"testing/synctest"
)

// endless repeats a line.
type endless struct {
	line string
	at   int
}

func (e *endless) Read(b []byte) (int, error) {
	n := copy(b, e.line[e.at:])
	e.at = (e.at + n) % len(e.line)
	return n, nil
}

func TestReadingAheadIsBounded(t *testing.T) {
	for length, most := range map[int]int64{10: readAheadUnits + 1, 64 * unitBytes: readAheadUnits/64 + 1} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			in := readInput(ctx, &endless{line: strings.Repeat("x", length) + "\n"})
			synctest.Wait()
			if n := in.count.Load(); n < most/2 || n > most {
				t.Errorf("%d lines of %d bytes were read ahead", n, length)
			}
		})
	}
}

func TestALongLineCostsOneJob(t *testing.T) {
	in := readInput(t.Context(), io.MultiReader(io.LimitReader(&endless{line: "xxxxxxxx"}, 3<<20), strings.NewReader("\nnext\n")))
	long, next := <-in.jobs, <-in.jobs
	if long.invalid != errLongLine || len(long.Input) > 2*longLinePrefix || next.invalid != nil || next.Input != "next" || next.Number != 2 {
		t.Errorf("%+v, %+v", long, next)
	}
}

func TestReadingResumesAsJobsAreReleased(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const lines = 300 // more than are read ahead
		in := readInput(t.Context(), strings.NewReader(strings.Repeat(strings.Repeat("x", 64*unitBytes)+"\n", lines)))
		d, r := newDispatcher(Config{})
		d.input = in
		for job := range in.jobs {
			d.admit(job)
		}
		if len(d.queue) != lines || len(r.lines) != 0 || !in.reachedEOF.Load() {
			t.Errorf("%d jobs, EOF %v", len(d.queue), in.reachedEOF.Load())
		}
	})
}

func TestCancellationIsNotEOF(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	in := readInput(ctx, strings.NewReader("a\nb\nc\n"))
	for range in.jobs {
	}
	if in.reachedEOF.Load() || in.count.Load() != 1 {
		t.Errorf("EOF %v after %d lines", in.reachedEOF.Load(), in.count.Load())
	}
}
