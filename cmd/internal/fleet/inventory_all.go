package fleet

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// askRecorders returns what the recorders know, or nil if none has answered. That is an error only if
// there is one that should have.
func askRecorders(ctx context.Context, m *service.Mesh) (fleet map[curve.Key]Entry, err error) {
	fleet, problems := Fetch(ctx, m)
	for _, problem := range problems {
		if fleet == nil && !errors.Is(problem, access.ErrDenied) {
			err = errors.Join(err, problem)
		} else {
			m.Node().Logger().Warn("ignoring a recorder", "reason", problem)
		}
	}
	return fleet, err
}

// missingMembers returns the other members of the roster that run none of the receivers, with what
// has been recorded about them.
func missingMembers(node *zyre.Node, receivers []zyre.Peer, fleet map[curve.Key]Entry) (missing []device) {
	isConnected := map[curve.Key]bool{}
	for _, p := range node.Peers() {
		isConnected[console.KeyOf(node, p.Headers)] = true
	}
	isListed := map[curve.Key]bool{}
	for _, p := range receivers {
		isListed[console.KeyOf(node, p.Headers)] = true
	}
	self := hooks.Guard(node).Self().Key
	for _, member := range hooks.Guard(node).Policy().Members() {
		entry := fleet[member.Key]
		isUnlistedSelf := member.Key == self && !entry.Listed.HasHappened()
		if isListed[member.Key] || isUnlistedSelf {
			continue
		}
		d := device{Type: "INVENTORY", Device: member.Name, Files: []file{}, Missing: true, label: console.Escape(member.Name)}
		d.key = member.Key
		d.addRecord(&entry)
		d.Online = entry.Online || isConnected[member.Key]
		d.explainAbsence(&entry, isConnected[member.Key] || member.Key == self, fleet != nil)
		missing = append(missing, d)
	}
	return missing
}

// explainAbsence notes why no receiver of a member has answered. That is not an error for a member that is
// online and is not known to have had one, such as a gateway.
func (d *device) explainAbsence(entry *Entry, isConnected, hasRecorder bool) {
	const prefix = "did not answer: "
	hasHadReceiver := entry.Listed.HasHappened() || entry.Outdated
	d.isCurrent = entry.Current
	d.lacksReceiver = !entry.Current && (isConnected || (entry.Online && !hasHadReceiver))
	switch {
	case d.lacksReceiver && !hasHadReceiver:
	case d.lacksReceiver:
		d.Error = prefix + "it is online, but does not run zyre receive"
	case entry.Online:
		d.Error = prefix + "it is connected to a recorder, but not to this node"
	case !hasRecorder:
		d.seen = "no recorder has answered"
		d.Error = prefix + "it is offline or unreachable"
	default:
		d.seen = strings.TrimPrefix(lastSeenText(entry.Seen), "and ")
		d.Error = prefix + "it is offline, " + lastSeenText(entry.Seen)
	}
}

// addRecord fills in what has been recorded about a device.
func (d *device) addRecord(entry *Entry) {
	d.LastSeen = entry.Seen.Time()
	d.Unknown = entry.Unknown()
	if !entry.Listed.OrLater {
		d.Reported = entry.Listed.Time()
	}
	d.MaybeLater = entry.Seen.OrLater
	d.Recorded = len(entry.Inboxes) > 0
	d.Unsupported = !d.Recorded && entry.Listed.HasHappened()
	for _, inbox := range entry.Inboxes {
		d.Command = d.Command || inbox.Command
		d.Running = joinVersions(d.Running, inbox.Running)
		d.addUnnamed(&inbox.Inventory)
		d.Omitted += inbox.Omitted
		for i := range inbox.Files {
			d.Files = append(d.Files, fileOf(&inbox.Files[i]))
		}
	}
}

// joinVersions adds the version that one receiver reports to those of the device's other receivers.
func joinVersions(known, version string) string {
	const separator = ", "
	if version == "" || strings.Contains(separator+known+separator, separator+version+separator) {
		return known
	}
	return engine.CleanLabel(strings.TrimPrefix(known+separator, separator) + version)
}

func lastSeenText(seen Moment) string {
	switch {
	case !seen.HasHappened():
		return "and no recorder has seen it"
	case seen.Time().IsZero():
		return "last seen while the recorder's clock was not set"
	case seen.OrLater:
		return "last seen " + seen.Time().Format(time.RFC3339) + " or later"
	}
	return "last seen " + seen.Time().Format(time.RFC3339)
}
