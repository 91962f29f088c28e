package execute

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/clock"
)

func TestLastLine(t *testing.T) {
	long := strings.Repeat("x", 1000)
	for writes, want := range map[string]string{
		"":                  "",
		"a\nb\n":            "b",
		"a\n b |c \n \n":    "b c",
		"a\nb":              "b",
		"a\n |\t":           "a",
		long + "|y\n":       long,
		long + "y\nshort\n": "short",
	} {
		var forwarded strings.Builder
		l := LastLine{W: WriterFunc(func(b []byte) error {
			forwarded.Write(b)
			return io.ErrClosedPipe
		})}
		for part := range strings.SplitSeq(writes, "|") {
			if n, err := l.Write([]byte(part)); n != len(part) || err != nil {
				t.Errorf("Write returned %d, %v", n, err)
			}
		}
		if l.String() != want || forwarded.String() != strings.ReplaceAll(writes, "|", "") {
			t.Errorf("%.20q: got %.20q, and forwarded %.20q", writes, l.String(), &forwarded)
		}
	}
}

func TestWasKilled(t *testing.T) {
	for code, want := range map[int]bool{143: true, 137: true, 139: false, 15: false, 1: false} {
		if WasKilled(&FailedError{Code: code}) != want {
			t.Errorf("exit code %d: want %v", code, want)
		}
	}
	for err, want := range map[error]bool{ErrGuardDied: true, ErrOverdue: false, nil: false} {
		if WasKilled(err) != want {
			t.Errorf("%v: want %v", err, want)
		}
	}
}

func TestDeadline(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		left, silence   time.Duration
		terminate, kill bool
	}{
		{left: 1000 * ms, silence: 5000 * ms},
		{left: 850 * ms, silence: 300 * ms},
		{left: 850 * ms, silence: 450 * ms, terminate: true},
		{left: 500 * ms},
		{left: 350 * ms, kill: true},
	} {
		for { // The boot clock is real, so repeat a measurement that the scheduler interrupted.
			now := clock.SinceBoot()
			d := deadline{until: now + c.left, renewedAt: now - c.silence}
			terminate, kill := d.mustTerminate(), d.mustKill()
			if clock.SinceBoot()-now > 50*ms {
				continue
			}
			if terminate != c.terminate || kill != c.kill {
				t.Errorf("%+v: SIGTERM %v, SIGKILL %v", c, terminate, kill)
			}
			break
		}
	}
	if none := (deadline{}); none.mustTerminate() || none.mustKill() {
		t.Error("a command without a deadline is stopped")
	}
}

func TestDrain(t *testing.T) {
	const never = time.Hour
	for _, c := range []struct {
		running                           int
		limit, secondSignal, closes, took time.Duration
		printed, err                      string
	}{
		{0, 0, never, 0, 0, "", "<nil>"},
		{2, 0, never, time.Minute, time.Minute, "zyre: waiting for 2 commands to finish", "<nil>"},
		{1, time.Minute, never, 61 * time.Second, 61 * time.Second, "zyre: waiting up to 1m0s for 1 command", "stopped 1 command after --drain 1m0s expired"},
		{1, time.Minute, 0, never, 8 * time.Second, "", "stopped 1 command because of a signal"},
		{0, time.Second, never, never, 9 * time.Second, "zyre: waiting up to 1s for the last answers", "not all answers were sent: context canceled"},
		{0, time.Second, never, 2 * time.Second, 2 * time.Second, "zyre: waiting up to 1s", "<nil>"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var stderr strings.Builder
			d := Drain{Limit: c.limit}
			d.Prepare(t.Context(), &stderr)
			var cancel context.CancelFunc
			d.second, cancel = context.WithTimeout(t.Context(), c.secondSignal)
			defer cancel()
			s := NewSupervisor()
			s.running = c.running
			began := time.Now()
			err := d.Finish(s, func(ctx context.Context) error {
				lifecycle.ClosedWithin(ctx, nil, c.closes)
				return ctx.Err()
			})
			printed, _, _ := strings.Cut(stderr.String(), ";")
			isPrinted := strings.HasPrefix(printed, c.printed) && (printed == "") == (c.printed == "")
			if fmt.Sprint(err) != c.err || time.Since(began) != c.took || !isPrinted {
				t.Errorf("%+v: %v after %v, printed %q", c, err, time.Since(began), printed)
			}
		})
	}
}

func TestDrainReturnsTheErrorOfTheService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d Drain
		d.Prepare(t.Context(), io.Discard)
		if err := d.Finish(NewSupervisor(), func(context.Context) error { return io.EOF }); !errors.Is(err, io.EOF) {
			t.Errorf("got %v", err)
		}
	})
}
