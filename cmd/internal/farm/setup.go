package farm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/base/clock"
)

const (
	// maxHookOutput limits what is shown of each output stream of a failed setup or teardown.
	maxHookOutput = 4 << 10
	// emptySetup is the setup of a run that only has a teardown. It works in sh and in cmd.exe.
	emptySetup = "exit 0"
)

var errSetupFailed = errors.New("its --setup failed")

// runSetup runs Options.Setup on the node, as a job without a number. It waits for a free slot. The
// request includes the teardown, so that the worker can run that even if the caller is lost.
func (s *preparation) runSetup(ctx context.Context, caps capabilities) error {
	if s.cfg.Setup != "" {
		s.report(update{notice: "running --setup on " + s.worker.label()})
	}
	s.worker.isSettingUp.Store(true)
	defer s.worker.isSettingUp.Store(false)
	cfg := Config{Service: s.cfg.Service} // The timeout and the results are for jobs only.
	options := Options{Env: s.cfg.Env, Setup: cmp.Or(s.cfg.Setup, emptySetup), Teardown: s.cfg.Teardown}
	for {
		a := s.newHookAttempt(Setup, caps, options)
		a.run(ctx, s.mesh, &cfg)
		if a.rejection != rejectedBusy {
			return s.finishSetup(a)
		}
		if err := clock.Sleep(ctx, pollInterval); err != nil {
			return err
		}
	}
}

func (s *preparation) newHookAttempt(hook Hook, caps capabilities, options Options) *attempt {
	a := newAttempt(&Job{}, s.worker, caps, options)
	a.live = newLineSplitter(s.cfg, Lines{Phase: hook, Worker: s.worker.peer}, s.report)
	return a
}

// finishSetup returns the outcome of a setup, and shows the output of one that has failed.
func (s *preparation) finishSetup(a *attempt) error {
	defer a.Output.Close()
	switch {
	case a.Verdict == OK:
		return nil
	case a.rejection == rejectedGone || a.Verdict == InDoubt:
		return errLost
	case a.Verdict != Failed:
		return a.err
	}
	s.showOutput(Setup, &a.Output)
	return fmt.Errorf("%w: %s", errSetupFailed, a.Reason)
}

// showOutput shows the output of a hook that has failed, unless Config.Live has shown it already.
func (s *preparation) showOutput(hook Hook, output *Output) {
	if s.cfg.Live {
		return
	}
	for _, stream := range []Stream{Stdout, Stderr} {
		text, _ := output.Excerpt(stream, maxHookOutput, secrets.RedactEnv(s.cfg.Env)...) // The reason for the failure matters more.
		for line := range strings.Lines(string(text)) {
			s.report(update{notice: fmt.Sprintf("--%s on %s: %s", hook, s.worker.label(), strings.TrimRight(line, "\r\n"))})
		}
	}
}
