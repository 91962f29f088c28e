package files

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// askRecorders returns what the recorders know, or nil if none has answered. That is an error only if
// there is one that should have.
func askRecorders(ctx context.Context, m *service.Mesh) (fleet map[curve.Key]rollout.FleetEntry, err error) {
	fleet, problems := rollout.FetchFleet(ctx, m)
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
func missingMembers(node *zyre.Node, receivers []zyre.Peer, fleet map[curve.Key]rollout.FleetEntry) (missing []device) {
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
		d.addRecord(&entry)
		d.Online = entry.Online || isConnected[member.Key]
		switch {
		case isConnected[member.Key] && !entry.Current, member.Key == self && !entry.Current:
			d.Error = "it is online, but does not run zyre receive"
		case entry.Online:
			d.Error = "it is connected to a recorder, but not to this node"
		case fleet == nil:
			d.Error = "it is offline or unreachable"
		default:
			d.Error = "it is offline, " + lastSeenText(entry.Seen)
		}
		d.Error = "did not answer: " + d.Error
		missing = append(missing, d)
	}
	return missing
}

// addRecord fills in what has been recorded about a device.
func (d *device) addRecord(entry *rollout.FleetEntry) {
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
		d.addRunning(inbox.Running)
		d.Hidden += inbox.Hidden
		d.Omitted += inbox.Omitted
		for i := range inbox.Files {
			d.Files = append(d.Files, fileOf(&inbox.Files[i]))
		}
	}
}

// addRunning adds the version that one receiver of the device reports. Different versions are all listed.
func (d *device) addRunning(version string) {
	const separator = ", "
	if d.Running == "" {
		d.Running = engine.CleanLabel(version)
	} else if version != "" && !strings.Contains(separator+d.Running+separator, separator+version+separator) {
		d.Running = engine.CleanLabel(d.Running + separator + version)
	}
}

func lastSeenText(seen rollout.Moment) string {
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
