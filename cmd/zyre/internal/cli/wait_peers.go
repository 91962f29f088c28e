package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// QuietTime is how long no event may come before we assume that all peers have been
// found, and have found us. The answers to a new node's first beacon take a few
// milliseconds.
const QuietTime = 300 * time.Millisecond

// AwaitPeer waits up to wait for the peer that who means, and then until the
// mesh has settled: a second peer of that name would make it ambiguous.
func AwaitPeer(ctx context.Context, node *zyre.Node, out *Printer, who string, wait time.Duration) (zyre.Peer, error) {
	return awaitAmong(ctx, node, out, node.Peers, who, wait)
}

// AwaitMember is like AwaitPeer, but only the members of a group count.
func AwaitMember(ctx context.Context, node *zyre.Node, out *Printer, group, who string, wait time.Duration) (zyre.Peer, error) {
	return awaitAmong(ctx, node, out, func() []zyre.Peer { return node.PeersByGroup(group) }, who, wait)
}

func awaitAmong(ctx context.Context, node *zyre.Node, out *Printer, peers func() []zyre.Peer, who string, wait time.Duration) (zyre.Peer, error) {
	isHere := func() bool {
		_, err := FindPeer(peers(), who)
		return !errors.Is(err, errNoPeer) // one, or too many
	}
	if err := await(ctx, node, out, wait, isHere, false); err != nil {
		return zyre.Peer{}, err
	}
	peer, err := FindPeer(peers(), who)
	if errors.Is(err, errNoPeer) {
		return zyre.Peer{}, fmt.Errorf("waited %v: %w", wait, err)
	}
	return peer, err
}

// FindGroup returns the group of the peers that name means: the one with that exact name,
// or the first that reads the same. If there is none, it returns name.
func FindGroup(node *zyre.Node, name string) string {
	groups := node.PeerGroups()
	if slices.Contains(groups, name) {
		return name
	}
	if i := slices.IndexFunc(groups, func(g string) bool { return SameName(g, name) }); i >= 0 {
		return groups[i]
	}
	return name
}

// AwaitMembers waits up to wait for the first member of the group that name means, and
// then until the mesh has settled. It returns the group as its members write it.
func AwaitMembers(ctx context.Context, node *zyre.Node, out *Printer, name string, wait time.Duration) (group string, members []zyre.Peer, err error) {
	isHere := func() bool { return len(node.PeersByGroup(FindGroup(node, name))) > 0 }
	if err := await(ctx, node, out, wait, isHere, true); err != nil {
		return "", nil, err
	}
	group = FindGroup(node, name)
	members = node.PeersByGroup(group)
	if len(members) == 0 {
		return "", nil, fmt.Errorf("waited %v: nobody is in group %q%s", wait, group, listPeers(node.Peers()))
	}
	return group, members, nil
}

// await waits until isHere returns true and then until nothing has happened for
// QuietTime, but no longer than wait and the meetings under way. If all is true, it also
// waits for delayed peers. It prints the events afterwards. It returns the error of ctx or
// of the output.
func await(ctx context.Context, node *zyre.Node, out *Printer, wait time.Duration, isHere func() bool, all bool) error {
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	if err := AwaitFirst(ctx, node, wait, isHere); err != nil {
		return err
	}
	if all && isHere() {
		AwaitOthers(ctx, node, wait)
	}
	buf := make([]zyre.Event, 64)
	show := func(ev *zyre.Event) error {
		if out.JSON {
			out.Event(ev)
		}
		return nil
	}
	for more := true; more; {
		limit := waiting
		if waiting.Err() != nil && node.Stats().Events > 0 {
			limit = context.WithoutCancel(ctx) // there are some, so it will not wait
		}
		round, cancel := context.WithTimeout(limit, QuietTime)
		var err error
		more, err = followBatch(round, node, out, buf, show)
		if cancel(); err != nil {
			return err
		}
	}
	if ctx.Err() != nil {
		return fmt.Errorf("stopped while waiting: %w", ctx.Err())
	}
	return nil
}
