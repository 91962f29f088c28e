package fleet

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// compareWithOffers notes which devices are behind. A member's own answers replace its record.
func compareWithOffers(devices []device, policy *access.Policy, fleet map[curve.Key]Entry, offers []Offer) {
	answers := map[string]Entry{}
	for i := range devices {
		if d := &devices[i]; !d.Missing {
			entry := answers[d.id()]
			entry.Inboxes = append(entry.Inboxes, rollout.Snapshot{Command: d.Command, Inventory: d.answer})
			entry.Outdated = entry.Outdated || d.Error != ""
			entry.Fallback = cmp.Or(reportedFallback(entry.Inboxes, engine.Behind), fleet[d.key].Fallback)
			entry.Suspect = cmp.Or(reportedFallback(entry.Inboxes, engine.UnknownLag), fleet[d.key].Suspect)
			entry.Declines = fleet[d.key].Declines
			entry.Contested = fleet[d.key].Contested
			answers[d.id()] = entry
		}
	}
	for i := range devices {
		d := &devices[i]
		entry, hasAnswered := answers[d.id()]
		if !hasAnswered {
			entry = fleet[d.key]
		}
		member, _ := policy.Member(d.key)
		c := entry.Compare(member, offers)
		if d.Unknown == UnknownRelease {
			c.Lag = max(c.Lag, engine.UnknownLag)
		}
		if c.Lag == engine.UnknownLag {
			d.incomparable = c.Reason
			d.isSuspect = c.IsSuspect
		} else {
			d.behind = behind{new(c.Lag == engine.Behind), c.Reason}
		}
	}
}

// id is the same for the receivers that share a row of the summary.
func (d *device) id() string { return cmp.Or(d.member, d.Peer) }

// behind is the part of a JSON object that says whether a device is behind.
type behind struct {
	Behind       *bool  `json:"behind,omitempty"` // nil if it is unknown
	BehindReason string `json:"behind_reason,omitempty"`
}

func (b behind) isBehind() bool { return b.Behind != nil && *b.Behind }

// printOffers names the offers that need attention. Scripts may count the JSON objects as devices, so they
// get warnings instead.
func printOffers(out *console.Printer, stderr io.Writer, offers []Offer) {
	for i := range offers {
		switch text := console.Escape(offerText(&offers[i])); {
		case text == "":
		case out.JSON:
			lookup.Warn(stderr, text)
		default:
			out.Linef("\n%s", text)
		}
	}
}

// offerText describes an offer that has stopped, is outdated or is gone, and otherwise returns "".
func offerText(o *Offer) string {
	var names []string
	for i := range o.Files {
		names = append(names, NameOf(&o.Files[i]))
	}
	text := "the offer of " + transfer.ShortList(names) + " from " + o.Publisher
	if o.Role != "" {
		text += " to " + engine.CleanLabel(o.Role)
	}
	switch {
	case o.Gone > 0 && o.Stopped:
		return text + " is gone, and had stopped after too many failures"
	case o.Gone > 0:
		return text + " is gone: its files were removed, or no recorder reaches its zyre publish"
	case o.Stopped:
		return text + " has stopped after too many failures: replace the file, or repeat its command with --force"
	case o.isOutdated:
		return text + " is outdated: its host has forgotten publications, as after restoring a backup; " +
			"replace the file while the offer runs, or if it is the right version, publish it once without --stay"
	}
	return ""
}

// warnOfIncomparable names the devices that an offer selects, but whose reports do not show if they are behind.
func warnOfIncomparable(stderr io.Writer, devices []device) {
	var names []string
	for i := range devices {
		if devices[i].incomparable != "" {
			names = append(names, console.Escape(devices[i].Device))
		}
	}
	if len(names) > 0 {
		lookup.Warn(stderr, "cannot compare "+namesOrCount(slices.Compact(names))+" with the standing offers")
	}
}

// offerMetrics returns the samples of a metric about offers. Offers with the same labels share one. The state
// of an offer that is gone is unknown.
func offerMetrics(name string, policy *access.Policy, offers []Offer, applies func(*Offer) bool) (samples []byte) {
	isSet := map[string]bool{}
	for _, o := range offers {
		role := ""
		if policy.IsRole(o.Role) { // otherwise, it is any text that the publisher has chosen
			role = access.Fold(o.Role)
		}
		if o.Gone == 0 {
			labels := fmt.Sprintf(`publisher="%s",role="%s"`, labelEscaper.Replace(o.Publisher), labelEscaper.Replace(role))
			isSet[labels] = isSet[labels] || applies(&o)
		}
	}
	for _, labels := range slices.Sorted(maps.Keys(isSet)) {
		samples = fmt.Appendf(samples, "zyre_%s{%s} %d\n", name, labels, oneIf(isSet[labels]))
	}
	return samples
}
