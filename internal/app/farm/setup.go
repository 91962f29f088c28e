package farm

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/internal/app/farm/redact"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
)

// maxSetupOutput limits what is shown of each output stream of a failed setup.
const maxSetupOutput = 4 << 10

var errSetupFailed = errors.New("its --setup failed")

// runSetup runs Options.Setup on the node, as a job without a number. It waits for a free slot.
func (s *preparation) runSetup(ctx context.Context, caps capabilities) error {
	if s.cfg.Setup == "" {
		return nil
	}
	s.report(update{notice: "running --setup on " + s.worker.label()})
	s.worker.isSettingUp.Store(true)
	defer s.worker.isSettingUp.Store(false)
	cfg := Config{Service: s.cfg.Service} // The timeout and the results are for jobs only.
	for {
		a := newAttempt(&Job{}, s.worker, caps, Options{Env: s.cfg.Env, Setup: s.cfg.Setup})
		a.run(ctx, s.mesh, &cfg)
		if a.rejection != rejectedBusy {
			return s.finishSetup(a)
		}
		if err := lifecycle.Pause(ctx, pollInterval); err != nil {
			return err
		}
	}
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
	for _, stream := range []Stream{Stdout, Stderr} {
		text, _ := a.Output.Excerpt(stream, maxSetupOutput, redact.Env(s.cfg.Env)...) // The reason below matters more.
		for line := range strings.Lines(string(text)) {
			s.report(update{notice: fmt.Sprintf("--setup on %s: %s", s.worker.label(), strings.TrimRight(line, "\r\n"))})
		}
	}
	return fmt.Errorf("%w: %s", errSetupFailed, a.Reason)
}
