package fanout

import (
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

// An Audience is whom a message is for.
type Audience struct {
	Key  string             // tells the audiences of one Fanout apart
	Find func() []zyre.Peer // returns the connected recipients
}

// Group returns the audience of a shout.
func Group(node *zyre.Node, name string) Audience {
	return Audience{Key: "group " + name, Find: func() []zyre.Peer { return node.PeersByGroup(name) }}
}

// Among returns the connected recipients that are selected.
func (a Audience) Among(to hooks.Selection) []zyre.Peer {
	return lookup.FilterPeers(a.Find(), func(p zyre.Peer) bool { return to.Has(p.ID) })
}

// Publish is like Send for a topic message. The node must have used topics before, and the caller must not
// change payload afterwards.
func (f *Fanout) Publish(ctx context.Context, topic string, payload []byte) error {
	if !f.hasWork() { // This saves a burst the allocations of Send.
		return f.node.Publish(ctx, topic, payload)
	}
	// The node holds the message for a member of this group until it knows that member's filters.
	subscribers := Group(f.node, naming.TopicGroup)
	return f.Send(ctx, subscribers, len(topic)+len(payload), func(ctx context.Context, to hooks.Selection) error {
		if to == nil || ctx.Err() != nil {
			return f.node.Publish(ctx, topic, payload)
		}
		return hooks.Of(f.node).PublishTo(ctx, to, topic, payload)
	})
}

// Whisper is like Send for the peers that lookup.ResolveReaders has found for who. It calls whisper for each.
// Late nodes get the message only if who is a member, because anybody can claim another name.
func (f *Fanout) Whisper(ctx context.Context, who string, found []zyre.Peer, size int, whisper func(context.Context, zyre.Peer) error) error {
	readers := Audience{Key: "peer " + found[0].ID.String(), Find: func() []zyre.Peer { return found }}
	if lookup.ScopeOf(f.node, who) == waitrule.AllNamed {
		readers = Audience{Key: "member " + who, Find: func() []zyre.Peer {
			peers, _ := lookup.FindReaders(f.node, who) // The error means that there are none.
			return peers
		}}
	}
	return f.Send(ctx, readers, size, func(ctx context.Context, to hooks.Selection) (err error) {
		peers := readers.Among(to)
		if isFirstCall := to.Has(f.node.ID()); isFirstCall { // It must fail if they have left.
			peers = lookup.FilterPeers(found, func(p zyre.Peer) bool { return to.Has(p.ID) })
		}
		for _, peer := range peers {
			err = errors.Join(err, whisper(ctx, peer))
		}
		return err
	})
}
