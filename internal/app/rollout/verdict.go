package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/internal/clock/peerwait"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// stallTime is the least time for which a receiver that is here may do nothing.
	stallTime = 10 * time.Second
	// refusalTime is how long a refusal has to last. A receiver tries a file again after 2 s.
	refusalTime = 3 * time.Second
)

// The types of reports.
const (
	Confirmed = "CONFIRMED" // the receiver has all files, and its command has succeeded
	Failed    = "FAILED"    // it has not stored a file, or its command has failed
	Missing   = "MISSING"   // it has given no result
)

// Report is news of a receiver, or the verdict on it, as --json prints it.
type Report struct {
	Type    string `json:"type"`
	Device  string `json:"device"` // the proved name, if there is one
	Peer    string `json:"peer,omitempty"`
	Command bool   `json:"command,omitempty"` // the receiver has one
	Earlier int    `json:"earlier,omitempty"` // files whose command had succeeded before, and has not run now
	Group   string `json:"group,omitempty"`
	File    string `json:"file,omitempty"` // the first one that the receiver lacks
	More    int    `json:"more,omitempty"` // how many others it lacks
	Exit    int    `json:"exit,omitempty"`
	Reason  string `json:"reason,omitempty"`

	Label string `json:"-"` // the receiver as text
	Files int    `json:"-"` // how many a confirmation is about
}

func (f *follower) report(kind string, file hooks.File, is result) Report {
	return Report{
		Type: kind, Device: f.name(), Peer: f.id.peer.String(), Command: f.part == Runs, Label: f.label(),
		Group: file.Group, File: file.Name, Exit: is.Exit, Reason: is.Reason,
	}
}

// confirmation returns the report on a receiver that has all files.
func (f *follower) confirmation() Report {
	r := f.report(Confirmed, hooks.File{}, result{})
	r.Files = len(f.files)
	for _, is := range f.results {
		if is.Earlier {
			r.Earlier++
		}
	}
	return r
}

// Why returns the file and the reason as text.
func (r *Report) Why() string {
	switch {
	case r.File == "":
		return console.Escape(r.Reason)
	case r.More > 0:
		return fmt.Sprintf("%s (and %d more): %s", console.Escape(r.File), r.More, console.Escape(r.Reason))
	}
	return console.Escape(r.File + ": " + r.Reason)
}

// A subject gets one verdict: it is a receiver, or an expected device that has none.
type subject struct {
	device   *device   // nil if it is not expected
	follower *follower // nil if no receiver of the device has been here
}

// subjects returns the best receiver of each expected device, and all others that have a command
// and take the files. The caller must hold mu.
func (t *Tracker) subjects() (all []subject) {
	counted := map[*follower]bool{}
	for i := range t.devices {
		s := subject{device: &t.devices[i]}
		for _, f := range t.followers {
			if s.device.is(&f.peer, f.id.key) && (s.follower == nil || f.isBetterThan(s.follower)) {
				s.follower = f
			}
		}
		counted[s.follower] = true
		all = append(all, s)
	}
	for _, f := range t.followers {
		matters := f.takesFiles() && (f.isHere || f.isInvolved)
		if f.part == Runs && matters && !counted[f] {
			all = append(all, subject{follower: f})
		}
	}
	return all
}

func (f *follower) takesFiles() bool { return f.counts[declined] < len(f.files) }

// isBetterThan orders the receivers of one device. One with a command speaks for it.
func (f *follower) isBetterThan(other *follower) bool {
	merits := func(f *follower) []bool {
		return []bool{f.takesFiles(), f.part == Runs, f.isComplete(), f.isHere}
	}
	return slices.CompareFunc(merits(f), merits(other), lookup.FalseFirst) > 0
}

// Waiting returns the names of the receivers that may still give a result.
func (t *Tracker) Waiting(now time.Time) (names []string) {
	connectTime := peerwait.ConnectTime(t.node)
	t.mu.Lock()
	defer t.mu.Unlock()
	isWorthWaiting := false
	for _, s := range t.subjects() {
		f := s.follower
		switch {
		case f == nil:
			names = append(names, s.device.name)
			isWorthWaiting = isWorthWaiting || now.Sub(t.began) < t.Wait+connectTime || t.files == nil
		case !f.isSettled():
			names = append(names, f.name())
			isWorthWaiting = isWorthWaiting || t.hasHope(f, now.Add(-connectTime))
		}
	}
	if !isWorthWaiting {
		return nil
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// hasHope reports whether a receiver is at work, or has not been idle or away for too long.
func (t *Tracker) hasHope(f *follower, now time.Time) bool {
	if !f.isHere {
		return now.Sub(f.heard) < t.Wait
	}
	if f.isAsked || f.counts[waiting] > 0 || t.files == nil {
		return true
	}
	patience := max(t.Wait, stallTime)
	if f.counts[absent] == 0 && len(f.files) > 0 {
		patience = refusalTime
	}
	return now.Sub(f.heard) < patience || now.Sub(t.moved) < patience
}

// IsReady reports whether the tracker knows the files, and the members that have a role.
func (t *Tracker) IsReady() bool {
	if guard := hooks.Guard(t.node); guard != nil && len(t.Expect) > 0 {
		select {
		case <-guard.Settled():
		default:
			return false
		}
		if guard.Policy() != t.policy {
			return false
		}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.files != nil && !slices.ContainsFunc(t.followers, func(f *follower) bool { return f.version != t.version })
}

// Verdicts returns one report for each expected device, and for each other receiver with a command.
func (t *Tracker) Verdicts() (all []Report) {
	peers := t.node.Peers()
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, s := range t.subjects() {
		if s.follower != nil {
			all = append(all, s.follower.verdict())
			continue
		}
		r := Report{Type: Missing, Device: s.device.name, Label: console.Escape(s.device.name), Reason: "is not here"}
		if slices.ContainsFunc(peers, func(p zyre.Peer) bool { return s.device.is(&p, console.KeyOf(t.node, p.Headers)) }) {
			r.Reason = "is here, but does not receive: start zyre receive there"
		}
		all = append(all, r)
	}
	return all
}

// verdict returns the worst result of a receiver.
func (f *follower) verdict() Report {
	if f.isComplete() {
		return f.confirmation()
	}
	if len(f.files) == 0 {
		reason := "is in none of the groups"
		if f.version == 0 {
			reason = "the files had not been read yet"
		}
		return f.report(Missing, hooks.File{}, result{Reason: reason})
	}
	order := []state{failed, refused, declined, waiting, absent, done}
	file := slices.MinFunc(f.files, func(a, b hooks.File) int {
		return slices.Index(order, f.results[a].State) - slices.Index(order, f.results[b].State)
	})
	is := f.results[file]
	kind := Missing
	switch {
	case is.State.isAnswer():
		kind = Failed
	case !f.isHere && is.State == waiting:
		is.Reason = "the receiver has left, and its command had not ended"
	case !f.isHere:
		is.Reason = "the receiver has left, and " + cmp.Or(is.Reason, "had not confirmed it")
	case is.State == waiting:
		is.Reason = "its command has not ended"
	default:
		is.Reason = cmp.Or(is.Reason, "it has not arrived")
	}
	r := f.report(kind, file, is)
	r.More = len(f.files) - f.counts[done] - 1
	return r
}
