package rollout

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxStanding is the number of names for which a receiver remembers the version of a standing offer.
const maxStanding = MaxOffers * MaxSnapshotFiles

// privateTo returns the privacy of a file that a peer sends to this receiver alone, or mirrors.
func (r *Receiver) privateTo(peer zyre.ID, key curve.Key) engine.Privacy {
	known, _ := r.claims.Load(peer)
	claim, _ := known.(engine.Claim) // Without one, its files are named to nobody.
	return engine.PrivateTo(key, claim.Origin())
}

// privacyOf returns the privacy of all files of a publisher. isQuery means that it asks for their results, which
// can precede the announcement of its server.
func (r *Receiver) privacyOf(peer zyre.ID, isQuery bool) engine.Privacy {
	p, _ := r.node.Peer(peer) // The files of a peer that has left are named to nobody.
	isAnnounced := slices.ContainsFunc(p.Groups, func(group string) bool {
		return group == StandingGroup || strings.HasPrefix(group, content.Prefix) || strings.HasPrefix(group, content.GroupPrefix)
	})
	// --to expects no devices, and a mirror queries only receivers with a command.
	isRollout := isQuery && p.Headers[Header] == AsksAll && r.command == nil
	if isAnnounced || isRollout {
		return engine.Public
	}
	return r.privateTo(peer, console.KeyOf(r.node, p.Headers))
}

// notePublic records that a peer publishes the files of its query to everyone. The inbox may have them from a private
// transfer, or from a release that did not record the difference.
func (r *Receiver) notePublic(peer zyre.ID, files []engine.Asked) {
	p, _ := r.node.Peer(peer) // If it has left, it has no standing offer.
	isStanding := slices.Contains(p.Groups, StandingGroup)
	for _, asked := range files {
		if asked.Declined != "" {
			continue
		}
		hasChanged := r.inbox.MarkPublic(asked.File)
		path := r.inbox.Path(asked.File)
		r.apply(func() {
			_, isKnown := r.standing[path]
			hasRoom := isKnown || len(r.standing) < maxStanding
			if isStanding && hasRoom && r.engine.IsAdmitted(asked.File) {
				r.standing[path] = asked.File
			}
			if hasChanged {
				r.changed.Broadcast()
			}
		})
	}
}

// seesPrivate reports whether a rule lets the owner of key learn of the private files with a name.
func seesPrivate(policy *access.Policy, key curve.Key, name string) bool {
	return policy.HasRules() && policy.Allows(key, access.Publish, name)
}

// countPrivate counts a file that is not named. A failure is also hidden, so that a caller or a recorder that
// does not know these counts cannot take the device for healthy.
func (i *Inventory) countPrivate(item *engine.Item) {
	i.Private++
	if item.HasFailed() {
		i.PrivateFailed++
		i.Hidden++
	}
}

// A viewer is somebody for whom the inbox is listed.
type viewer struct {
	key     curve.Key
	own     engine.Privacy         // that of its own private files; zero for a recorder, which would pass them on
	isShown func(engine.File) bool // selects among the files that it may learn of
}

// inventoryFor returns the part of a listing that a viewer may see, and counts the rest.
func (r *Receiver) inventoryFor(l engine.Listing, v viewer) Inventory {
	policy := hooks.Guard(r.node).Policy()
	mayKnow := func(f engine.File, privacy engine.Privacy) bool {
		isOwn := privacy == v.own && v.own != ""
		isForAll := r.command != nil || privacy == engine.Public // A receiver with a command has no private files.
		return isForAll || isOwn || seesPrivate(policy, v.key, f.Name)
	}
	all := Inventory{HasUnlisted: l.HasUnlisted}
	for _, item := range l.Arriving {
		if mayKnow(item.File, item.Privacy) {
			all.Arriving++
		}
	}
	var known []engine.Item
	unnamed := map[string]*engine.Item{} // the stored private files, by path
	for _, item := range l.Items {
		if !mayKnow(item.File, item.Privacy) {
			all.countPrivate(&item)
			if !item.NotStored {
				unnamed[r.inbox.Path(item.File)] = &item
			}
			continue
		}
		if item.Next != "" && !mayKnow(item.File, item.NextPrivacy) {
			item = item.WithOrderOf(&item)
		}
		item.IsPrivate = item.Privacy != engine.Public && r.command == nil
		known = append(known, item)
	}
	for _, item := range r.withSuperseded(known, unnamed) {
		if v.isShown(item.File) {
			all.Files = append(all.Files, item)
		} else {
			all.Hidden++
		}
	}
	return all
}

// withSuperseded lists the version of each standing offer that an unnamed file has replaced as ignored, as the next
// query of that offer would. Otherwise, a private hotfix would make the device look behind.
func (r *Receiver) withSuperseded(items []engine.Item, unnamed map[string]*engine.Item) []engine.Item {
	isListed := map[engine.File]bool{}
	for i, item := range items {
		isListed[item.File] = true
		if stored := unnamed[r.inbox.Path(item.File)]; stored != nil && item.IsIgnored() {
			items[i] = item.WithOrderOf(stored)
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for path, offered := range r.standing {
		stored := unnamed[path]
		isReplaced := stored != nil && stored.File != offered && !r.engine.IsAdmitted(offered)
		if isReplaced && !isListed[offered] {
			ignored := engine.Item{File: offered, State: engine.Refused, Reason: engine.ErrSuperseded.Error(), NotStored: true}
			items = append(items, ignored.WithOrderOf(stored))
		}
	}
	return items
}
