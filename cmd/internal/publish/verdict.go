package publish

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
)

// table calls use with the table of results.
func (p *Job) table(use func(*verdict.Table)) { hooks.Of(p.content).Results(use) }

func (p *Job) judge() (v verdict.Verdict) {
	p.table(func(t *verdict.Table) { v = t.Judge(time.Now(), &p.results) })
	return v
}

// summarize returns the results so far.
func (p *Job) summarize() (v verdict.Verdict) {
	p.table(func(t *verdict.Table) { v = t.Summarize(time.Now(), &p.results) })
	return v
}

// checkAll returns nil to keep waiting, console.ErrStop if the run is over and deserves a summary, and otherwise its error.
func (p *Job) checkAll(s *publicationState, st *content.Stats, out *transfer.Printer) error {
	isPublished, err := p.checkSources(out)
	if err != nil {
		return err
	}
	isWaiting, err := p.follow(out, st, time.Now())
	p.reportStop(out)
	awaitsNewcomer := p.awaitsNewcomer(s)
	if isEarly := isWaiting || s.connecting || !isPublished; err != nil || isEarly || p.Stay {
		return err
	}
	switch v := p.judge(); {
	case p.Batch > 0, p.expectsDevices() && v.IsSettled: // With batches, no other client gets anything.
		return cmp.Or(p.verdict(out), console.ErrStop)
	case v.IsFinal && !awaitsNewcomer:
		s.shortfall = p.shortfall(&v)
		if err := p.verdict(out); err != nil {
			return err
		}
		return cmp.Or(p.failure(&v), console.ErrStop)
	}
	return nil
}

// selectionAdvice ends the error of a run that has failed at only some receivers.
const selectionAdvice = "see the warnings for the reason; to require only certain receivers, select them with --expect, --role or --to"

// shortfall returns an error if a receiver lacks files that it has not declined, as Content.Flush does.
func (p *Job) shortfall(v *verdict.Verdict) error {
	return errShortfall(len(v.Shortfalls) + v.Forgotten + len(p.absentReceivers(p.node)))
}

// errShortfall returns the error of a run that has failed at n receivers, or nil if there are none.
func errShortfall(n int) error {
	if n == 0 {
		return nil
	}
	return fmt.Errorf("%s did not get everything: %s", console.Count(n, "receiver"), selectionAdvice)
}

// failure returns an error if a file has reached no receiver in any of the groups.
func (p *Job) failure(v *verdict.Verdict) error {
	var names []string
	for _, file := range v.Unreached {
		names = append(names, console.Escape(file.Name))
	}
	list := transfer.ShortList(slices.Compact(names))
	switch {
	case len(names) == 0:
		return nil
	case !v.HasBegun:
		return p.errNobody()
	case v.IsRejected && slices.ContainsFunc(v.Shortfalls, func(s verdict.Shortfall) bool { return s.Reason != "" }):
		return fmt.Errorf("no peer could receive %s", list) // A warning has the reason.
	case v.IsRejected:
		return errDeclined(list)
	}
	return fmt.Errorf("the receivers have left or become unreachable, and nobody got %s; run the command again to resume", list)
}

func (p *Job) errNobody() error {
	return fmt.Errorf("waited %v: %w %s; check that zyre receive is running", p.Wait, errNobody, p.audience())
}

// errDeclined returns the error about files that every receiver has declined. list must be escaped.
func errDeclined(list string) error {
	return fmt.Errorf("no peer could receive %s: see the output of zyre receive for the reason", list)
}

// warnOfShortfalls names the receivers that lack files, unless the list of devices has done so.
func (p *Job) warnOfShortfalls() {
	isListed := map[string]bool{}
	for _, r := range p.tracker.Verdicts() {
		isListed[r.Peer] = true
	}
	v := p.summarize()
	var gone []string
	for _, s := range v.Shortfalls {
		label := console.NameWithID(s.Name, s.ID)
		if s.ID.IsZero() {
			label = s.Name
		}
		s.Reason = console.WithoutPackages(s.Reason) + rollout.Advice(errtext.Received(s.Reason, fileguard.ErrChanged))
		switch {
		case isListed[s.ID.String()], p.Batch > 0:
		case s.Cause == verdict.Left:
			gone = append(gone, label)
		default:
			lookup.Warn(p.Stderr, label+" "+s.Explain(console.Escape))
		}
	}
	if v.Forgotten > 0 {
		gone = append(gone, console.Count(v.Forgotten, "other receiver"))
	}
	p.warnOfGone(gone)
}

// warnOfGone names the receivers that have left without a result.
func (p *Job) warnOfGone(gone []string) {
	if len(gone) > 0 {
		lookup.Warn(p.Stderr, waitrule.ListNodes(gone)+" disconnected before receiving all files; publish them again to resume")
	}
}

// isComplete reports whether every file has reached a receiver, and none that matters lacks any.
func (p *Job) isComplete() bool {
	v := p.summarize()
	isReceiving := slices.ContainsFunc(v.Shortfalls, func(s verdict.Shortfall) bool { return s.Cause == verdict.Stalled })
	if len(p.unpublished()) > 0 || len(v.Unreached) > 0 || isReceiving {
		return false
	}
	return p.expectsDevices() || p.shortfall(&v) == nil
}
