package publish

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// A peerResult is the result of one round for each tree and group.
type peerResult struct {
	report      rollout.Report // the first of its worst outcomes
	version     int            // see mirrorRun
	has, lacks  int            // files
	hasFailed   bool           // otherwise, the receiver has declined what it lacks
	hasChanged  bool           // the copy has
	hasWarnings bool
	differences []jsonDifference
}

// fail records that the receiver has failed or declined. file is empty if that is about no name.
func (res *peerResult) fail(file, reason string, isDeclined bool) {
	res.hasFailed = res.hasFailed || !isDeclined
	if res.report.Type != rollout.Failed {
		res.report = rollout.Report{Type: rollout.Failed, File: file, Reason: usertext.Truncate(reason, engine.MaxReason)}
	}
}

const keepsChanging = "it keeps changing"

// wait records that a later attempt must send a file.
func (res *peerResult) wait(file, reason string) {
	if res.report.Type == rollout.Confirmed {
		res.report = rollout.Report{Type: rollout.Missing, File: file, Reason: reason}
	}
}

// setResult records the result of an attempt, and prints it if it is news. The caller must hold mu.
func (r *mirrorRun) setResult(peer *mirrorPeer, res *peerResult) {
	old := peer.result
	peer.result = res
	report := r.reportOf(peer)
	isNews := old == nil || res.hasChanged || old.report.Type != report.Type || old.report.Why() != report.Why()
	switch {
	case r.Check:
		r.printCheck(peer)
	case report.Type == rollout.Missing || !isNews:
	case report.Command || r.tracker.Selects(&peer.Peer):
		r.printReport(r.out, &report)
	case report.Type == rollout.Failed && r.To == "" && res.hasFailed:
		lookup.Warn(r.Stderr, peer.label+": "+report.Why())
	}
}

// reportOf returns the present verdict on a receiver. The caller must hold mu.
func (r *mirrorRun) reportOf(peer *mirrorPeer) rollout.Report {
	report := rollout.Report{Type: rollout.Missing, Reason: "it did not confirm the files before it left, or the command was stopped"}
	if res := peer.result; res != nil && (!r.Stay || res.version == r.version || res.report.Type != rollout.Confirmed) {
		report = res.report
	}
	report.Device = peer.name()
	report.Peer = peer.ID.String()
	report.Label = peer.label
	return report
}

// sortedPeers returns the receivers in the order of their names.
func (r *mirrorRun) sortedPeers() []*mirrorPeer {
	return slices.SortedFunc(maps.Values(r.peers), func(a, b *mirrorPeer) int { return strings.Compare(a.label, b.label) })
}

// absentDevices returns the selected devices that have not appeared.
func (r *mirrorRun) absentDevices() []string {
	return r.tracker.DevicesWithout(r.peersWith(func(*mirrorPeer) bool { return true }))
}

// verdicts returns a report for each selected device, and for each other receiver whose command has reported.
func (r *mirrorRun) verdicts() (all []rollout.Report) {
	for _, peer := range r.sortedPeers() {
		if report := r.reportOf(peer); (report.Command && r.To == "") || r.tracker.Selects(&peer.Peer) {
			all = append(all, report)
		}
	}
	for _, name := range r.absentDevices() {
		all = append(all, rollout.Report{Type: rollout.Missing, Device: name, Label: console.Escape(name), Reason: "is not here"})
	}
	order.SortStable(all, func(a, b rollout.Report) int { return strings.Compare(a.Device, b.Device) })
	return all
}

// hasSucceeded reports whether all receivers that have appeared, and all selected ones, have confirmed the files.
func (r *mirrorRun) hasSucceeded() bool {
	isOpen := func(peer *mirrorPeer) bool { return r.reportOf(peer).Type != rollout.Confirmed }
	return len(r.peers) > 0 && len(r.peersWith(isOpen))+len(r.absentDevices()) == 0
}

// outstanding describes what the receiver that is furthest behind has not confirmed.
func (r *mirrorRun) outstanding() string {
	all, lacks := int(r.mirrored.Load()), 0
	for _, peer := range r.peers {
		lacks = max(lacks, all*max(1, len(peer.groups))-peer.has)
	}
	switch {
	case lacks >= all || len(r.peers) == 0 || len(r.absentDevices()) > 0:
		return "the mirror"
	case lacks == 0:
		return "the last changes"
	}
	return fmt.Sprintf("%d of %s", lacks, r.title())
}

func (r *mirrorRun) warnOfUnreachable() {
	for _, text := range r.unreachable(r.node) {
		lookup.Warn(r.Stderr, text)
	}
}

// judge prints the last lines of a single run, and returns its result.
func (r *mirrorRun) judge() error {
	var gone []string
	confirmed, failed := 0, 0
	for _, peer := range r.sortedPeers() {
		switch report := r.reportOf(peer); {
		case r.To != "" && report.Type == rollout.Confirmed:
			return (&direct{Job: r.Job, out: r.out}).arrived(&peer.Peer)
		case r.To != "":
			return fmt.Errorf("%s: %s", peer.label, report.Why())
		case report.Type == rollout.Confirmed:
			confirmed++
		case peer.result == nil:
			gone = append(gone, peer.label)
			failed++
		case peer.result.hasFailed:
			failed++
		}
	}
	r.warnOfGone(gone)
	r.warnOfUnreachable()
	switch err := r.printVerdicts(r.out, r.verdicts(), false); {
	case err != nil:
		return fmt.Errorf("%w%s", err, lookup.LeafHint(r.node))
	case r.expectsDevices():
		failed = 0
	case len(r.peers) == 0:
		return fmt.Errorf("%w%s", r.errNobody(), lookup.LeafHint(r.node))
	case confirmed+failed == 0:
		return errDeclined(console.Escape(r.title()))
	case confirmed == 0:
		return errors.New("no receiver has a complete copy: see the warnings for the reason")
	}
	return errors.Join(r.printSummary(r.out, new(r.stats())), errShortfall(failed))
}
