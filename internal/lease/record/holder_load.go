package record

import "github.com/zyremesh/go-zyre/internal/base/mono"

// This file decides from which voter a Holder loads the record, and whether it may load one at all.

// count returns how many voters meet a condition.
func (h *Holder) count(meets func(*voter) bool) (n int) {
	for i := range h.voters {
		if meets(&h.voters[i]) {
			n++
		}
	}
	return n
}

func (h *Holder) areAllOpen() bool {
	return h.count(func(v *voter) bool { return v.isOpen }) == len(h.voters)
}

func (h *Holder) isQuorumBlank() bool {
	return h.count(func(v *voter) bool { return v.version.IsBlank() }) >= h.quorum()
}

// newList returns the Change.Voters of a new record's first version, which is empty. No transaction runs until a quorum
// has that. A term that ends before then has lost nothing, although it leaves one copy among blank ones.
func (h *Holder) newList() uint64 { return ^h.list }

// isFilled reports whether a term with the same list of voters has written the copy of an open voter.
func (h *Holder) isFilled(v *voter) bool {
	hasOwnList := v.list == h.list || v.list == h.newList()
	return v.isOpen && !v.version.IsBlank() && hasOwnList
}

// showsUse reports whether the copy of an open voter is evidence that the record may have had writes.
func (h *Holder) showsUse(v *voter) bool {
	if v.version.IsBlank() {
		return v.version == Lost
	}
	return v.list != h.newList()
}

// checkLoss keeps the record from being loaded if the blank voters could have been the quorum for a write. It then opens
// all voters again after a while, because an operator may restore their copies.
func (h *Holder) checkLoss(now mono.Time, fx *Effects) {
	if h.isLoaded || !h.areAllOpen() {
		return
	}
	wasLost := h.isLost
	h.isLost = h.isQuorumBlank() && h.count(h.showsUse) > 0
	if !h.isLost {
		return
	}
	fx.IsLost = !wasLost
	for i := range h.voters {
		h.voters[i].isOpen = false
		h.voters[i].due = now.Add(probeInterval)
	}
}

// whyNeeded returns what to add to the trouble of a voter if transactions wait for it although a quorum has answered.
func (h *Holder) whyNeeded() string {
	hasQuorum := h.count(func(v *voter) bool { return v.isOpen }) >= h.quorum()
	if h.isLoaded || !hasQuorum || h.count(h.isFilled) >= h.quorum() {
		return ""
	}
	return "; transactions wait for this voter, because too few of the others have a copy yet"
}

// source returns the voter from which the record can be loaded now, or nil. That is the newest of a quorum. A voter that
// is blank or was on another list may lack confirmed writes, so it counts only if all have answered.
func (h *Holder) source() (newest *voter) {
	if h.isLoaded || h.count(func(v *voter) bool { return v.asking == Read }) > 0 {
		return nil
	}
	if h.count(h.isFilled) < h.quorum() && !h.areAllOpen() {
		return nil
	}
	for i := range h.voters {
		v := &h.voters[i]
		if !v.isOpen {
			continue
		}
		isNewer := newest == nil || v.version.Compare(newest.version) > 0
		isLocal := v.id == h.self // Reading it needs no network.
		if isNewer || (isLocal && v.version == newest.version) {
			newest = v
		}
	}
	return newest
}

func (h *Holder) load(whole Change, fx *Effects) {
	h.Apply(whole.Lines)
	h.inherited = whole.To
	h.isLoaded = true
	h.isLost = false
	h.isNew = h.isQuorumBlank()
	fx.HasChanged = !h.isNew
}
