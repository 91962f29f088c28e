package farm

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
)

func TestLinesAsPeopleSaveThem(t *testing.T) {
	for name, text := range map[string]string{
		"clean":       "a b\né\n",
		"no last end": "a b\né",
		"CRLF":        "a b\r\n\r\né\r\n",
		"CR":          "a b\ré\r",
		"blank lines": "\n \t\na b\n\né\n\n",
		"UTF-8 mark":  "\ufeffa b\né\n",
		"UTF-16":      "\xff\xfea\x00 \x00b\x00\r\x00\n\x00\xe9\x00",
	} {
		var got []string
		err := Lines(strings.NewReader(text), 3, func(line []byte, isWhole bool) bool {
			got = append(got, string(line))
			return isWhole
		})
		if err != nil || !slices.Equal(got, []string{"a b", "é"}) {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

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
	for length, most := range map[int]int64{10: aheadUnits + 1, 64 * unitBytes: aheadUnits/64 + 1} {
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
	if !long.isTooLong || len(long.Input) > 2*shownBytes || next.isTooLong || next.Input != "next" || next.Number != 2 {
		t.Errorf("%+v, %+v", long, next)
	}
}
