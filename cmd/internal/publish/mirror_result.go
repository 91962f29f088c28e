package publish

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

// setResult records the result of an attempt, and prints it if it is news.
func (r *mirrorRun) setResult(peer *mirrorPeer, res *peerResult) {
	report := &res.report
	report.Device = cmp.Or(peer.member, peer.Name)
	report.Peer = peer.ID.String()
	report.Label = peer.label
	r.mu.Lock()
	defer r.mu.Unlock()
	old := peer.result.report
	peer.result = *res
	r.out.Clear()
	isReported := report.Command || r.expectsDevices() && r.tracker.Selects(&peer.Peer)
	switch {
	case res.err != nil:
	case r.Check:
		r.printCheck(peer)
	case report.Type == rollout.Missing || (*report == old && !report.Command):
	case isReported:
		r.printReport(r.out, report)
	case report.Type == rollout.Failed && r.To == "" && (!res.isDeclined || report.Reason == needsUpgrade):
		lookup.Warn(r.Stderr, peer.label+": "+report.Why())
	}
	_ = r.out.Flush() // The printer retains the error.
}

// A mirrorState says how far a mirrorRun has come.
type mirrorState struct {
	isBusy          bool // some receiver is
	areSelectedDone bool // those of --expect and --role have their results
	lacksOne        bool // one has left without a result, and has not returned
	departures      int  // how often that has happened
	err             error
}

// progress prints the progress, and returns the state.
func (r *mirrorRun) progress() (s mirrorState) {
	r.mu.Lock()
	defer r.mu.Unlock()
	var needs int64
	var done []zyre.Peer
	for _, peer := range r.peers {
		s.isBusy = s.isBusy || peer.isBusy
		s.lacksOne = s.lacksOne || peer.hasLeft
		s.err = cmp.Or(s.err, peer.result.err)
		needs += peer.needs
		if peer.result.report.Type != "" {
			done = append(done, peer.Peer)
		}
	}
	s.departures = r.departures
	s.areSelectedDone = r.Check && len(r.tracker.DevicesWithout(done)) == 0
	st := r.stats()
	if have := int64(st.SentBytes + st.SharedBytes + st.HadBytes); s.isBusy && needs > 0 {
		s.err = cmp.Or(s.err, r.out.Progress(r.title(), min(have, needs), needs, r.json("PROGRESS", &st)))
	}
	s.err = cmp.Or(s.err, r.out.Flush())
	return s
}

// stats returns the counters of all receivers, and updates Job.deleted. The caller must hold mu.
func (r *mirrorRun) stats() content.Stats {
	st := r.content.Stats()
	st.SentBytes += r.sender.SentBytes()
	r.deleted = 0
	for _, peer := range r.peers {
		st.Sent += uint64(peer.sent)
		st.Had += uint64(max(0, peer.result.Had-peer.sent))
		r.deleted += peer.deleted
		if !peer.hasLeft {
			st.Clients++
		}
		if peer.isBusy {
			st.Behind++
		}
	}
	return st
}

// verdicts returns a report for each selected device, and for each other receiver whose command has reported.
func (r *mirrorRun) verdicts() (all []rollout.Report) {
	var found []zyre.Peer
	for _, peer := range r.peers {
		found = append(found, peer.Peer)
		report := peer.result.report
		if report.Type == "" {
			report = rollout.Report{Type: rollout.Missing, Device: cmp.Or(peer.member, peer.Name), Peer: peer.ID.String(), Label: peer.label, File: report.File}
			report.Reason = "it did not confirm the files before it left, or the command was stopped"
		}
		if (report.Command && r.To == "") || r.expectsDevices() && r.tracker.Selects(&peer.Peer) {
			all = append(all, report)
		}
	}
	for _, name := range r.tracker.DevicesWithout(found) {
		all = append(all, rollout.Report{Type: rollout.Missing, Device: name, Label: console.Escape(name), Reason: "it is not here: check that zyre receive is running there"})
	}
	order.SortStable(all, func(a, b rollout.Report) int { return strings.Compare(a.Device, b.Device) })
	return all
}

// hasSucceeded reports whether all receivers that have appeared, and all selected ones, have confirmed the files.
func (r *mirrorRun) hasSucceeded() bool {
	isOpen := func(peer *mirrorPeer) bool { return peer.result.report.Type != rollout.Confirmed }
	return len(r.peers) > 0 && !slices.ContainsFunc(r.peers, isOpen) && !slices.ContainsFunc(r.verdicts(), func(report rollout.Report) bool { return report.Type != rollout.Confirmed })
}

// unreachable returns a sentence about the receivers that cannot connect, if there are any.
func (r *mirrorRun) unreachable() (sentences []string) {
	waitrule.WarnOfMissingLeaves(r.node)
	if text := lookup.Unreachable(r.node, r.receivers(r.node), "a receiver"); text != "" {
		sentences = append(sentences, text)
	}
	return sentences
}

// judge prints the last lines of a single run, and returns its result.
func (r *mirrorRun) judge() error {
	st := r.stats()
	var gone []string
	confirmed, failed := 0, 0
	for _, peer := range r.peers {
		switch res := &peer.result; {
		case res.report.Type == rollout.Confirmed:
			confirmed++
		case r.To != "":
			return fmt.Errorf("%s: %s", peer.label, res.report.Why())
		case res.report.Type == "":
			gone = append(gone, peer.label)
			failed++
		case !res.isDeclined:
			failed++
		}
	}
	if r.To != "" {
		return (&direct{Job: r.Job, node: r.node, out: r.out}).arrived(&r.peers[0].Peer)
	}
	if len(gone) > 0 {
		lookup.Warn(r.Stderr, waitrule.ListNodes(gone)+" disconnected before receiving all files; publish them again to resume")
	}
	for _, text := range r.unreachable() {
		lookup.Warn(r.Stderr, text)
	}
	switch err := r.printVerdicts(r.out, r.verdicts(), false); {
	case err != nil:
		return fmt.Errorf("%w%s", err, lookup.LeafHint(r.node))
	case r.expectsDevices():
		failed = 0
	case len(r.peers) == 0:
		return fmt.Errorf("waited %v: %w %s; check that zyre receive is running%s", r.Wait, errNobody, r.audience(), lookup.LeafHint(r.node))
	case confirmed+failed == 0:
		return fmt.Errorf("no peer could receive %s: see the output of zyre receive for the reason", console.Escape(r.title()))
	case confirmed == 0:
		return errors.New("no receiver has a complete copy: see the warnings for the reason")
	}
	if err := r.printSummary(r.out, &st); err != nil || failed == 0 {
		return err
	}
	return fmt.Errorf("%s did not get everything: %s", console.Count(failed, "receiver"), selectionAdvice)
}

// deletions returns the end of the summary.
func (p *Job) deletions() string {
	if !p.Mirror {
		return ""
	}
	return fmt.Sprintf("; %d deleted", p.deleted)
}
