package fleet

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// Offer is a standing offer with its publisher.
type Offer struct {
	rollout.StandingOffer
	Publisher string

	selection  map[string]bool // folded names and roles; empty for all receivers
	isOutdated bool            // set by Entry.Compare: a device has a publication that the publisher has forgotten
}

// OffersOf returns the standing offers in a record, sorted by publisher. It omits duplicates, and those that
// one recorder remembers although another has seen their successors.
func OffersOf(policy *access.Policy, fleet map[curve.Key]Entry) (offers []Offer) {
	isListed := map[string]bool{}
	for _, member := range policy.Members() {
		for _, o := range fleet[member.Key].Offers {
			if id := member.Name + string(rollout.Encode(o)); !isListed[id] {
				isListed[id] = true
				offers = append(offers, Offer{StandingOffer: o, Publisher: member.Name, selection: o.SelectedWords()})
			}
		}
	}
	// Of two that replace each other, the one that was seen last remains.
	order.SortStable(offers, func(a, b Offer) int {
		return cmp.Or(cmp.Compare(a.Publisher, b.Publisher), cmp.Compare(b.Gone, a.Gone))
	})
	for i := range offers {
		for j := range offers {
			if i != j {
				offers[i].StandingOffer = offers[i].After(&offers[j].StandingOffer)
			}
		}
	}
	return slices.DeleteFunc(offers, func(o Offer) bool { return len(o.Files) == 0 })
}

// selects reports whether the offer is meant for a member that has a receiver.
func (o *Offer) selects(member access.Member, e *Entry) bool {
	if len(o.selection) == 0 {
		return !slices.Contains(e.Declines, o.Publisher)
	}
	isSelected := func(word string) bool { return o.selection[access.Fold(word)] }
	return (o.Role == "" && isSelected(member.Name)) || slices.ContainsFunc(member.Roles, isSelected)
}

// Comparison says whether a device runs what it should.
type Comparison struct {
	Lag engine.Lag
	// Reason is why it is behind, or which version it cannot be compared with. It is untrusted text.
	Reason string
	// IsSuspect means that the device may be stale, and that Reason is a whole sentence that says why.
	IsSuspect bool
}

// Compare compares a member with the standing offers. Without any, it cannot be known to be up to date,
// because a recorder may not have met their publishers. It marks the offers that the member shows to be outdated.
func (e *Entry) Compare(member access.Member, offers []Offer) (c Comparison) {
	doubt := e.Unknown()
	switch {
	case len(e.Inboxes) == 0, doubt == UnknownOrder, doubt == UnknownRecorder, doubt == UnknownOutdated:
		return Comparison{Lag: engine.UnknownLag}
	case e.Fallback != "" && e.runs(e.Fallback):
		c = Comparison{Lag: engine.Behind, Reason: "it has fallen back to " + engine.CleanLabel(e.Fallback)}
	case e.Suspect != "" && e.runs(e.Suspect) && !e.hasOnlyLabel(e.Suspect):
		c = Comparison{engine.UnknownLag, "it may have fallen back to " + engine.CleanLabel(e.Suspect), true}
	case len(offers) == 0, doubt == UnknownReceiver, slices.ContainsFunc(e.Inboxes, rollout.Snapshot.IsTooOld):
		c.Lag = engine.UnknownLag
	}
	files := e.indexFiles(member)
	isOffered := map[engine.File]bool{}
	for i := range offers {
		o := &offers[i]
		isSelected := o.selects(member, e)
		for j := range o.Files {
			t := &o.Files[j]
			isOffered[t.File] = true
			if items, _ := files.itemsOf(t); isSelected && t.IsForgottenIn(items) {
				o.isOutdated = true
				c.raiseForgotten(t)
			} else if isSelected {
				c.raise(files.compare(t, o), t)
				if c.Lag == engine.UnknownLag && t.IsAmbiguousIn(items) {
					c = Comparison{c.Lag, "its version may be a hotfix, or older than " + NameOf(t), true}
				}
			}
		}
	}
	for _, t := range e.unordered() {
		switch {
		case isOffered[t.File]:
		case e.Contested:
			c.raise(engine.Behind, &t)
		default: // A device lists its refusal long after the offer has gone.
			c.raise(engine.UnknownLag, &t)
		}
	}
	return c
}

// hasOnlyLabel reports whether some of the member's files have a label, and all of those have the given one.
func (e *Entry) hasOnlyLabel(label string) bool {
	labels := map[string]bool{}
	for _, s := range e.Inboxes {
		for i := range s.Files {
			labels[s.Files[i].Label] = true
		}
	}
	delete(labels, "")
	return len(labels) == 1 && labels[label]
}

// unordered returns the versions that the member has ignored although they may be newer.
func (e *Entry) unordered() (versions []engine.Target) {
	for _, s := range e.Inboxes {
		for i := range s.Files {
			if item := &s.Files[i]; item.IsUnordered() {
				versions = append(versions, engine.Target{File: item.File, Label: item.Label})
			}
		}
	}
	return versions
}

func (c *Comparison) raise(lag engine.Lag, t *engine.Target) {
	if lag <= c.Lag {
		return
	}
	c.Lag = lag
	c.Reason = NameOf(t)
	if lag == engine.Behind {
		c.Reason = "it lacks " + c.Reason
	}
}

// raiseForgotten is like raise, for a device with a publication that the publisher of t has forgotten.
func (c *Comparison) raiseForgotten(t *engine.Target) {
	const cause = ", whose publisher has forgotten the device's version"
	switch {
	case c.Lag == engine.Behind:
	case t.Account.IsReused:
		*c = Comparison{engine.Behind, "it rejects " + NameOf(t) + cause, true}
	default:
		*c = Comparison{engine.UnknownLag, "it cannot be compared with " + NameOf(t) + cause, true}
	}
}

// NameOf returns a short description of a target. It is untrusted text.
func NameOf(t *engine.Target) string {
	return engine.CleanLabel(t.Name) + " (" + engine.CleanLabel(cmp.Or(t.Label, fmt.Sprintf("%.12s", t.SHA256))) + ")"
}

// fileIndex contains the files of a member.
type fileIndex struct {
	installed, stored map[string][]engine.Item // by name; those of receivers with and without a command
	isPartial         bool                     // a file may be missing although the caller may publish it
}

func (e *Entry) indexFiles(member access.Member) fileIndex {
	byCommand := map[bool][]engine.Item{}
	isPartial := false
	for _, s := range e.Inboxes {
		for _, item := range s.Files {
			if item.Role != "" && !slices.ContainsFunc(member.Roles, func(role string) bool { return access.Fold(role) == item.Role }) {
				item.Seen = engine.History(engine.UnknownStamp) // It is not a hotfix, however late it was published.
			}
			byCommand[s.Command] = append(byCommand[s.Command], item)
		}
		showsNothing := len(s.Files) == 0 && s.Running == "" // as with receive --from
		isPartial = isPartial || s.Omitted > 0 || (s.Hidden > 0 && showsNothing)
	}
	return fileIndex{rollout.ItemsByName(byCommand[true]), rollout.ItemsByName(byCommand[false]), isPartial}
}

// itemsOf returns the files with the name of t. A receiver that only stores the file cannot answer for one with
// a command.
func (x fileIndex) itemsOf(t *engine.Target) (items []engine.Item, hasCommand bool) {
	if items, hasCommand = x.installed[t.Name]; hasCommand {
		return items, true
	}
	return x.stored[t.Name], false
}

// compare returns the lag for one file of an offer.
func (x fileIndex) compare(t *engine.Target, o *Offer) (lag engine.Lag) {
	items, hasCommand := x.itemsOf(t)
	isListed := slices.ContainsFunc(items, func(item engine.Item) bool { return item.Group == t.Group })
	switch {
	case isListed:
		lag = t.Compare(items, hasCommand)
	case x.isPartial:
		lag = engine.UnknownLag
	case t.Group == "", len(o.selection) > 0 && len(items) == 0:
		lag = engine.Behind
	case !slices.ContainsFunc(items, o.hasFile): // The groups of a device are not recorded.
		lag = engine.UnknownLag
	}
	if o.Omitted {
		return max(lag, engine.UnknownLag)
	}
	return lag
}

func (o *Offer) hasFile(item engine.Item) bool {
	return slices.ContainsFunc(o.Files, func(t engine.Target) bool { return t.Group == item.Group && t.Name == item.Name })
}
