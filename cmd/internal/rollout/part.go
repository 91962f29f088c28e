package rollout

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/zyre"
)

// partPrefix begins the groups of this package. Like naming.TopicGroup, they are hidden, and are not
// valid service names.
const partPrefix = naming.ServiceGroup + "results/#"

// A node announces that it orders publications by joining one of these groups. It must do so at
// startup, in zyre.Config.Groups, so that no peer sees it without the group.
const (
	NumbersGroup = partPrefix + "numbers" // a node with a Publisher
	OrdersGroup  = partPrefix + "orders"  // a node that may have a Receiver, and an inventory
	// SnapshotsGroup is for a node whose Receiver, if it has one, answers a Recorder.
	SnapshotsGroup = partPrefix + "snapshots"
	// ReinstallGroup is for a node whose Receiver, if it has one, runs its command again on request.
	ReinstallGroup = partPrefix + "reinstall"
	// StandingGroup is for a node whose Publisher describes its standing offer to a Recorder.
	StandingGroup = partPrefix + "standing"
	// FailuresGroup is for a node whose Receiver, if it has one, also lists the files that it has refused.
	// Only the inventory of 0.11.0 looks for it.
	FailuresGroup = partPrefix + "failures"
)

// KeepsOrder reports whether a peer compares publication numbers, and so rejects outdated versions.
func KeepsOrder(p *zyre.Peer) bool { return slices.Contains(p.Groups, OrdersGroup) }

// ReportsChanges reports whether a peer is in SnapshotsGroup.
func ReportsChanges(p *zyre.Peer) bool { return slices.Contains(p.Groups, SnapshotsGroup) }

// Undecided is the value of Header for a node that may become a receiver after it has started, when
// its headers can no longer change. It then joins PartGroup.
const Undecided = "undecided"

// PartGroup returns the group in which an Undecided node announces Stores or Runs.
func PartGroup(part string) string { return partPrefix + part }

// HasInbox reports whether a peer has announced that it receives files, as zyre receive does.
func HasInbox(p *zyre.Peer) bool {
	part := PartOf(p)
	return part == Stores || part == Runs
}

// PartOf returns the role of a peer in roll-outs, as a value of Header.
//
//go:noinline // saves space
func PartOf(p *zyre.Peer) string {
	header := p.Headers[Header]
	if header != Undecided {
		return header
	}
	for _, part := range []string{Runs, Stores} {
		if slices.Contains(p.Groups, PartGroup(part)) {
			return part
		}
	}
	return Undecided
}
