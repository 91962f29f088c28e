package publish

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// jsonDifference is an entry in which a copy differs from the source.
type jsonDifference struct {
	Type  string `json:"type"`
	Peer  string `json:"peer"`
	Name  string `json:"name"`
	Group string `json:"group,omitempty"`
	File  string `json:"file"` // that of a directory ends with a slash
	Kind  string `json:"kind"`
	Count int    `json:"count,omitempty"` // how many entries in File are not the sender's
}

// jsonChecked is the result of one receiver. It follows its differences.
type jsonChecked struct {
	Type        string `json:"type"`
	Peer        string `json:"peer,omitempty"`
	Name        string `json:"name"`
	OK          bool   `json:"ok"`
	Differences int    `json:"differences"`
	Reason      string `json:"reason,omitempty"` // why it has not answered
}

// printCheck prints the result of one receiver. The caller must hold mu.
func (r *mirrorRun) printCheck(peer *mirrorPeer) {
	out, id, failure := r.out, peer.ID.String(), peer.checkFailure()
	var differences []jsonDifference
	if peer.result != nil {
		differences = peer.result.differences
	}
	switch {
	case failure != "":
		lookup.Warn(r.Stderr, peer.label+" was not checked: "+console.Escape(failure))
	case len(differences) == 0:
		out.Linef("%s: identical", peer.label)
	default:
		out.Linef("%s: %s", peer.label, console.Count(len(differences), "difference"))
	}
	for _, d := range differences {
		d.Type = "DIFFERENCE"
		d.Peer = id
		d.Name = peer.name()
		out.Object(d)
		if d.Group != "" {
			d.File = "@" + d.Group + "/" + d.File
		}
		if d.Count > 0 {
			d.File = fmt.Sprintf("%s has at least %d of the user's or another sender's entries", d.File, d.Count)
		}
		out.Linef("  %-14s %s", console.Escape(strings.ReplaceAll(d.Kind, "-", " ")), console.Escape(d.File))
	}
	out.Object(jsonChecked{"CHECKED", id, peer.name(), failure == "" && len(differences) == 0, len(differences), failure})
}

// checkFailure returns why a receiver was not checked, or "".
func (peer *mirrorPeer) checkFailure() string {
	switch {
	case peer.hasLeft:
		return "it has stopped or disconnected"
	case peer.result == nil:
		return "it has taken much longer than the selected receivers"
	case peer.result.report.File != "":
		return peer.result.report.File + ": " + peer.result.report.Reason
	}
	return peer.result.report.Reason
}

// judgeChecks returns the result of a check. Without a selection, every receiver counts, unless it declines the files.
func (r *mirrorRun) judgeChecks() (err error) {
	var differing, unchecked []string
	advice := ": to update it, run this command without --check"
	isBeyondARun := func(d jsonDifference) bool {
		return d.Kind == tree.Refused || d.Kind == tree.Unreadable || d.Kind == tree.Extra
	}
	for _, peer := range r.sortedPeers() {
		res := peer.result
		if res == nil {
			r.printCheck(peer)
			res = &peerResult{hasFailed: true}
		}
		if peer.checkFailure() != "" && (res.hasFailed || res.report.Type == rollout.Missing || r.To != "") {
			unchecked = append(unchecked, peer.name())
		}
		if len(res.differences) > 0 {
			differing = append(differing, peer.name())
		}
		if res.hasWarnings || slices.ContainsFunc(res.differences, isBeyondARun) {
			advice = ""
		}
	}
	r.warnOfUnreachable()
	for _, name := range r.absentDevices() {
		r.out.Object(jsonChecked{Type: "CHECKED", Name: name, Reason: "it is not here"})
		lookup.Warn(r.Stderr, console.Escape(name)+" is not here: check that zyre receive is running there")
	}
	answered := r.peersWith(func(peer *mirrorPeer) bool { return peer.checkFailure() == "" })
	if r.expectsDevices() {
		unchecked = r.tracker.DevicesWithout(answered)
	}
	if len(differing) > 0 {
		err = fmt.Errorf("the copy differs from the source at %s%s", console.Escape(transfer.ShortList(differing)), advice)
	}
	switch {
	case len(unchecked) > 0:
		err = errors.Join(err, fmt.Errorf("could not check %s: see the warnings for the reason", console.Escape(transfer.ShortList(unchecked))))
	case len(answered) == 0:
		err = errors.Join(err, fmt.Errorf("%w%s", r.errNobody(), lookup.LeafHint(r.node)))
	}
	return err
}
