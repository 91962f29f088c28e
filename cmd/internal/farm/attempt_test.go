package farm

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestClassify(t *testing.T) {
	for _, c := range []struct {
		err                 error
		isPlain, isCanceled bool
		verdict             Verdict
		reason              string
		rejection           rejection
	}{
		{verdict: OK},
		{isCanceled: true, verdict: OK},
		{err: context.Canceled, isCanceled: true, verdict: Stopped, reason: "it was still running when the run ended"},
		{err: service.Fail(500, "bad"), isCanceled: true, verdict: Failed, reason: "bad"},
		{err: service.ErrInDoubt, verdict: InDoubt, reason: "its worker was lost"},
		{err: service.Fail(codeStopped, "stopped"), verdict: InDoubt, reason: "stopped"},
		{err: service.ErrBusy, rejection: rejectedBusy},
		{err: service.ErrNoInstance, rejection: rejectedGone},
		{err: service.Fail(404, "no"), rejection: rejectedGone},
		{err: service.Fail(410, "no"), rejection: rejectedGone},
		{err: service.Fail(404, "no"), isPlain: true, verdict: Failed, reason: "no"},
		{err: access.ErrDenied, rejection: rejectedByRoster},
		{err: errors.New("other"), verdict: Failed, reason: "other"},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		if c.isCanceled {
			cancel()
		}
		a := attempt{err: c.err, caps: capabilities{isFarmWorker: !c.isPlain}}
		a.classify(ctx)
		cancel()
		if a.Verdict != c.verdict || a.Reason != c.reason || a.rejection != c.rejection {
			t.Errorf("%+v: got %q, %q, rejection %d", c, a.Verdict, a.Reason, a.rejection)
		}
	}
}

func TestHandleChunk(t *testing.T) {
	var a attempt
	for _, chunk := range []string{"oout", "eerr", "?future", `x{"exit":3,"ms":120}`} {
		if err := a.handleChunk(chunk[0], []byte(chunk[1:])); err != nil {
			t.Fatal(err)
		}
	}
	stdout, _ := a.Output.Excerpt(Stdout, 100)
	stderr, _ := a.Output.Excerpt(Stderr, 100)
	if string(stdout) != "out" || string(stderr) != "err" || a.Exit != 3 || a.Took != 120*time.Millisecond {
		t.Errorf("%q, %q, exit code %d after %v", stdout, stderr, a.Exit, a.Took)
	}
	if a.handleChunk(endMark, []byte(`{"ms":-5}`)); a.Took != 0 {
		t.Errorf("a negative duration became %v", a.Took)
	}
	if a.handleChunk(endMark, []byte("{")) == nil {
		t.Error("malformed JSON was accepted")
	}
	a.Output.textBytes = maxOutput - 1
	if err := a.handleChunk(stdoutMark, []byte("x")); err != nil {
		t.Errorf("at the output limit: %v", err)
	}
	if err := a.handleChunk(stdoutMark, []byte("x")); !errors.Is(err, errOutputNotStored) {
		t.Errorf("over the output limit: %v", err)
	}
}

func TestSimplifyError(t *testing.T) {
	timeout := fmt.Errorf("%w: %w", service.ErrInDoubt, context.DeadlineExceeded)
	for err, want := range map[error]error{
		service.ErrNoInstance:  errLost,
		service.ErrInDoubt:     errLost,
		timeout:                timeout,
		service.ErrBusy:        service.ErrBusy,
		service.Fail(404, "x"): errNoEndpoint,
		service.Fail(500, "x"): errors.New("x"),
	} {
		if got := simplifyError(err); got.Error() != want.Error() {
			t.Errorf("%v: got %v, want %v", err, got, want)
		}
	}
}

func TestIsTreeEndpoint(t *testing.T) {
	for name, want := range map[string]bool{"s.zyre-tree": true, "s.zyre-files": true, "s.zyre-job": false, "s": false} {
		if IsTreeEndpoint(name) != want {
			t.Errorf("%s: want %v", name, want)
		}
	}
}

func TestParseCapabilities(t *testing.T) {
	id := zyre.ID{1}
	own := `{"id":"` + id.String() + `","metadata":`
	for pong, want := range map[string]capabilities{
		own + `{"zyre-jobs":"1"}}`:                      {isFarmWorker: true, slots: 1},
		own + `{"zyre-jobs":"8","zyre-workspace":"1"}}`: {isFarmWorker: true, hasWorkspace: true, slots: 8},
		own + `{"zyre-jobs":"0","zyre-workspace":"1"}}`: {},
		own + `{"zyre-jobs":"8","malformed":1}}`:        {},
		`{"id":"bridged","metadata":{"zyre-jobs":"8"}}`: {isBridge: true},
	} {
		if got := parseCapabilities([]byte(pong), id); got != want {
			t.Errorf("%s: got %+v", pong, got)
		}
	}
}
