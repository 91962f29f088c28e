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
	Past  string `json:"past,omitempty"` // LedgerEntry.Past, for receivers that do not report Item.Seen
	// Account is zero unless the publisher's ledger may have been restored from a backup.
	Account Account `json:"account,omitzero"`
}

// ExceedsLimits reports whether a field is longer than a Ledger makes it.
func (t Target) ExceedsLimits() bool {
	stamp := max(len(t.Stamp), len(t.Account.Last), len(t.Account.Successor))
	return stamp > maxStamp || max(len(t.Past), len(t.Account.Contents)) > maxPast*(shortDigest+1) || len(t.Label) > MaxLabel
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
		case isSame && item.IsInstalled(hasCommand), item.Installed.SHA256 == t.SHA256, t.isReplacedIn(item):
			return UpToDate
		case isSame && item.IsIgnored() && !item.IsUnordered() && !reportsOrder(items):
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

// reportsOrder reports whether items have Seen. That is better evidence than an ignored version, which may
// have been published again since.
func reportsOrder(items []Item) bool {
	return slices.ContainsFunc(items, func(item Item) bool { return item.Seen != "" })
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
