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
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/zyre"
)

// jsonDifference is an entry in which a copy differs from the source.
type jsonDifference struct {
	Type  string `json:"type"`
	Peer  string `json:"peer"`
	Name  string `json:"name"`
	Group string `json:"group,omitempty"`
	File  string `json:"file"` // that of a directory ends with a slash
	Kind  string `json:"kind"`
	Count int    `json:"count,omitempty"` // of the entries in File that are not the sender's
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
	res, out, id, name := &peer.result, r.out, peer.ID.String(), cmp.Or(peer.member, peer.Name)
	for _, d := range res.differences {
		d.Type = "DIFFERENCE"
		d.Peer = id
		d.Name = name
		out.Object(d)
	}
	failure := peer.checkFailure()
	out.Object(jsonChecked{"CHECKED", id, name, failure == "" && len(res.differences) == 0, len(res.differences), failure})
	switch {
	case failure != "":
		lookup.Warn(r.Stderr, peer.label+" was not checked: "+console.Escape(failure))
	case len(res.differences) == 0:
		out.Linef("%s: identical", peer.label)
	default:
		out.Linef("%s: %s", peer.label, console.Count(len(res.differences), "difference"))
	}
	for _, d := range res.differences {
		if d.Group != "" {
			d.File = "@" + d.Group + "/" + d.File
		}
		if d.Count > 0 {
			d.File = fmt.Sprintf("%s has at least %d that did not come from this sender", d.File, d.Count)
		}
		out.Linef("  %-13s %s", console.Escape(strings.ReplaceAll(d.Kind, "-", " ")), console.Escape(d.File))
	}
}

// checkFailure returns why a receiver was not checked, or "".
func (peer *mirrorPeer) checkFailure() string {
	switch report := &peer.result.report; {
	case peer.hasLeft:
		return "it has stopped or disconnected"
	case report.Type == "":
		return "it has taken much longer than the selected receivers"
	case report.Type == rollout.Missing:
		return report.File + " keeps changing"
	}
	return peer.result.report.Reason
}

// judgeChecks returns the result of a check. Without a selection, every receiver counts, unless it declines the files.
func (r *mirrorRun) judgeChecks() (err error) {
	var found, answered []zyre.Peer
	var differing, unchecked []string
	advice := ": to update it, run this command without --check"
	for _, peer := range r.peers {
		found = append(found, peer.Peer)
		name := cmp.Or(peer.member, peer.Name)
		if peer.result.report.Type == "" {
			r.printCheck(peer)
		}
		switch {
		case peer.checkFailure() == "":
			answered = append(answered, peer.Peer)
		case !peer.result.isDeclined || r.To != "":
			unchecked = append(unchecked, name)
		}
		if len(peer.result.differences) > 0 {
			differing = append(differing, name)
		}
		isBeyondARun := func(d jsonDifference) bool {
			return d.Kind == tree.Refused || d.Kind == tree.Unreadable || d.Kind == tree.Extra
		}
		if len(peer.isKnown) > 0 || slices.ContainsFunc(peer.result.differences, isBeyondARun) {
			advice = ""
		}
	}
	for _, text := range r.unreachable() {
		lookup.Warn(r.Stderr, text)
	}
	if r.expectsDevices() {
		unchecked = r.tracker.DevicesWithout(answered)
		for _, name := range r.tracker.DevicesWithout(found) {
			r.out.Object(jsonChecked{Type: "CHECKED", Name: name, Reason: "it is not here"})
			lookup.Warn(r.Stderr, console.Escape(name)+" is not here: check that zyre receive is running there")
		}
	}
	if len(differing) > 0 {
		err = fmt.Errorf("the copy differs from the source at %s%s", listNames(differing), advice)
	}
	switch {
	case len(unchecked) > 0:
		err = errors.Join(err, fmt.Errorf("could not check %s: see the warnings for the reason", listNames(unchecked)))
	case len(answered) == 0:
		err = fmt.Errorf("waited %v: %w %s; check that zyre receive is running%s", r.Wait, errNobody, r.audience(), lookup.LeafHint(r.node))
	}
	return err
}

func listNames(names []string) string {
	slices.Sort(names)
	return console.Escape(transfer.ShortList(names))
}
