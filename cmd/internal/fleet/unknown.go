package fleet

import (
	"cmp"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
)

// Unknown is why a device may have failures that are not listed, or other files. It is empty if there is no
// such doubt. Its values appear in JSON and in metrics.
type Unknown string

// The values of Unknown.
const (
	UnknownOrder      Unknown = "order"
	UnknownRecorder   Unknown = "recorder"
	UnknownRelease    Unknown = "release"
	UnknownOutdated   Unknown = "outdated"
	UnknownHidden     Unknown = "hidden"
	UnknownLimit      Unknown = "limit"
	UnknownUnsaved    Unknown = "unsaved"
	UnknownUnfinished Unknown = "unfinished"
	UnknownReceiver   Unknown = "receiver"
)

// Explain returns a description for people.
func (u Unknown) Explain() string {
	switch u {
	case UnknownOrder:
		return "the recorders have different reports, and cannot tell which is newer"
	case UnknownRecorder:
		return "a recorder that did not answer may have a newer report"
	case UnknownRelease:
		return "its record is from an unsupported release"
	case UnknownOutdated:
		return "a receiver of the device has not reported its latest state"
	case UnknownHidden:
		return "some files are hidden by the roster's rules or by receive --from; a recorder sees all files if a rule names " + rollout.RecorderService
	case UnknownLimit:
		return "the device has more files or failures than are listed"
	case UnknownUnsaved:
		return "the device cannot write to its disk, so it forgets its results when it restarts"
	case UnknownReceiver:
		return "the device is online, but its receiver is not"
	case UnknownUnfinished:
		return "an update had not finished"
	}
	return string(u)
}

// unknownInInventory returns why an inventory may not show all failures.
func unknownInInventory(i *rollout.Inventory) Unknown {
	switch {
	case i.Hidden > i.PrivateFailed:
		return UnknownHidden
	case i.HasUnlisted:
		return UnknownLimit
	case i.IsUnsaved:
		return UnknownUnsaved
	case i.Arriving > 0:
		return UnknownUnfinished
	}
	return ""
}

// Unknown returns why the entry may not show the state that the member had when it was last seen. It is
// also empty if no receiver of the member has been seen.
func (e *Entry) Unknown() Unknown {
	switch {
	case e.doubt != "":
		return e.doubt
	case len(e.Inboxes) == 0 && e.Listed.HasHappened():
		return UnknownRelease
	case e.Outdated:
		return UnknownOutdated
	}
	for i := range e.Inboxes {
		if u := unknownInSnapshot(&e.Inboxes[i], e.Current); u != "" {
			return u
		}
	}
	if e.Online && !e.Current && len(e.Inboxes) > 0 {
		return UnknownReceiver
	}
	return ""
}

func unknownInSnapshot(s *rollout.Snapshot, isCurrent bool) Unknown {
	switch u := unknownInInventory(&s.Inventory); {
	case s.Omitted > 0:
		return UnknownLimit
	case u != "":
		return u
	case s.Run == "", s.IsTooOld():
		return UnknownRelease
	}
	for i := range s.Files {
		if s.Files[i].State == engine.Waiting && !isCurrent {
			return UnknownUnfinished
		}
	}
	return ""
}

// warnOfUnknown logs the members whose state has been unknown for two samples in a row, once for each reason.
// An unfinished update is normal.
func (r *Recorder) warnOfUnknown() {
	type summary struct {
		first   string
		devices int
	}
	found := map[Unknown]summary{}
	policy := r.guard.Policy()
	r.mu.Lock()
	for key, m := range r.members {
		entry := m.entry()
		u := entry.Unknown()
		if u == m.sampled && u != m.warned && u != "" && u != UnknownUnfinished {
			m.warned = u
			listed, _ := policy.Member(key)
			found[u] = summary{cmp.Or(found[u].first, listed.Name), found[u].devices + 1}
		}
		m.sampled = u
	}
	r.mu.Unlock()
	for u, s := range found {
		r.log.Warn("the state of a device is unknown", "device", s.first, "others", s.devices-1, "reason", u.Explain())
	}
}
