package engine

import (
	"cmp"
	"slices"
)

// A Target is the version of a file that a standing offer wants its devices to have.
type Target struct {
	File
	Stamp Stamp  `json:"publication"`
	Label string `json:"label,omitempty"`
	Past  string `json:"past,omitempty"` // LedgerEntry.Past, for a full snapshot, which omits Item.Seen
	// Account is zero unless the publisher's ledger may have been restored from a backup.
	Account Account `json:"account,omitzero"`
	// Repeated is set if Stamp was taken over from another host. The same content was published again up to
	// this history, either as a rollback or for some devices only.
	Repeated History `json:"repeated,omitempty"`
	// IsUnchecked means that the publisher could not compare some device's later publication with its ledger.
	IsUnchecked bool `json:"unchecked,omitempty"`
}

// ExceedsLimits reports whether a field is longer than a Ledger makes it.
func (t Target) ExceedsLimits() bool {
	hasValidOrder := t.Repeated.IsValid() && t.Account.Last.IsValid() && max(len(t.Stamp), len(t.Account.Successor)) <= maxStamp
	longestList := max(len(t.Past), len(t.Account.Contents))
	return !hasValidOrder || longestList > maxPast*(shortDigest+1) || len(t.Label) > MaxLabel
}

// Lag is the result of comparing a device with a Target. If several apply, the greatest counts.
type Lag int

// The values of Lag.
const (
	UpToDate   Lag = iota // it has installed the version, or has a later publication
	UnknownLag            // the available reports do not show it
	Behind
)

// Compare returns the lag of a device, given its inventory.
func (t *Target) Compare(items []Item, hasCommand bool) Lag {
	lag := Behind
	isRefused := false
	for i := range items {
		item := &items[i]
		isSame := item.File == t.File
		switch {
		case nameOf(item.File) != nameOf(t.File):
		case isSame && item.IsInstalled(hasCommand), item.Installed.SHA256 == t.SHA256:
			return UpToDate
		case t.isReplacedIn(item), t.isSupersededIn(item) && LacksStamps(items):
			if t.IsAmbiguousIn(items) {
				return UnknownLag
			}
			return UpToDate
		case isSame:
			isRefused = true
		case !item.NotStored && item.Seen == "" && !hasWord(t.Past, short(item.SHA256)):
			lag = UnknownLag // it may be a hotfix from another host
		}
	}
	if isRefused {
		return Behind
	}
	return lag
}

// IsAmbiguousIn reports whether a device has a version that counts as later than t, but need not be a hotfix.
// That is always so if the items do not show its publication.
func (t *Target) IsAmbiguousIn(items []Item) bool {
	return slices.ContainsFunc(items, func(item Item) bool {
		if nameOf(item.File) != nameOf(t.File) || !t.isReplacedIn(&item) {
			return t.isSupersededIn(&item) && LacksStamps(items)
		}
		return t.IsUnchecked || item.Stamp == "" || item.Stamp == t.Stamp || t.Repeated.Covers(item.Stamp)
	})
}

// isSupersededIn reports whether item says that the receiver has rejected t as outdated.
func (t *Target) isSupersededIn(item *Item) bool {
	return item.File == t.File && item.IsIgnored() && !item.IsUnordered()
}

// LacksStamps reports whether items show a stored or ignored version, but no publication. They then come from a
// full snapshot, or from one that an earlier release has stored.
func LacksStamps(items []Item) bool {
	needsStamp := slices.ContainsFunc(items, func(item Item) bool { return !item.NotStored || item.IsIgnored() })
	return needsStamp && !slices.ContainsFunc(items, func(item Item) bool { return item.Stamp != "" })
}

// isReplacedIn reports whether the receiver has accepted a later publication with other content.
func (t *Target) isReplacedIn(item *Item) bool {
	return item.Seen.Covers(t.Stamp) && cmp.Or(item.Next, short(item.SHA256)) != short(t.SHA256)
}

// HasSucceeded reports whether an inventory shows a successful install of t, or of a later publication.
func (t *Target) HasSucceeded(items []Item, hasCommand bool) bool {
	return slices.ContainsFunc(items, func(item Item) bool {
		isLater := nameOf(item.File) == nameOf(t.File) && item.Next == "" && t.isReplacedIn(&item)
		return item.IsInstalled(hasCommand) && (item.File == t.File || isLater)
	})
}
