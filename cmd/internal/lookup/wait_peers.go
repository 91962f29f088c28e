package lookup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// QuietTime is how long the mesh must be free of events before discovery is assumed to be complete
// in both directions. Replies to a new node's first beacon take a few milliseconds.
const QuietTime = 300 * time.Millisecond

// AwaitPeer waits up to wait for FindNode to resolve who, and then until the mesh has settled,
// because a second peer with that name would make it ambiguous.
func AwaitPeer(ctx context.Context, node *zyre.Node, out *console.Printer, who string, wait time.Duration) (zyre.Peer, error) {
	find := func() (zyre.Peer, error) { return FindNode(node, node.Peers(), who) }
	resolve := func() (zyre.Peer, error) { return ResolveNode(ctx, node, node.Peers(), who) }
	return awaitFound(ctx, node, out, wait, find, resolve, false)
}

// AwaitMember is like AwaitPeer, but only the members of a group count.
func AwaitMember(ctx context.Context, node *zyre.Node, out *console.Printer, group, who string, wait time.Duration) (zyre.Peer, error) {
	find := func() (zyre.Peer, error) { return FindNode(node, node.PeersByGroup(group), who) }
	resolve := func() (zyre.Peer, error) { return ResolveNode(ctx, node, node.PeersByGroup(group), who) }
	return awaitFound(ctx, node, out, wait, find, resolve, false)
}

// AwaitReaders is like AwaitPeer, and returns the peers of FindReaders.
func AwaitReaders(ctx context.Context, node *zyre.Node, out *console.Printer, who string, wait time.Duration) ([]zyre.Peer, error) {
	find := func() ([]zyre.Peer, error) { return FindReaders(node, who) }
	resolve := func() ([]zyre.Peer, error) { return ResolveReaders(ctx, node, who) }
	return awaitFound(ctx, node, out, wait, find, resolve, hooks.Guard(node).Policy().IsReserved(who))
}

// awaitFound awaits a match of find, and then returns the result of resolve.
func awaitFound[T any](ctx context.Context, node *zyre.Node, out *console.Printer, wait time.Duration, find, resolve func() (T, error), all bool) (found T, err error) {
	isHere := func() bool {
		_, err := find()
		return !errors.Is(err, ErrNoPeer) // one, or too many
	}
	if err := await(ctx, node, out, wait, isHere, all); err != nil {
		return found, err
	}
	found, err = resolve()
	if errors.Is(err, ErrNoPeer) {
		warnOfMissingLeaves(node)
		err = fmt.Errorf("waited %v: %w", wait, err)
	}
	return found, err
}

// FindGroup returns the peers' group with exactly this name, or else the first that matches by
// SameName. If there is none, it returns name.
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

// AwaitMembers waits up to wait for the first member of the named group, and then until the mesh
// has settled. It returns the group's name as its members spell it.
func AwaitMembers(ctx context.Context, node *zyre.Node, out *console.Printer, name string, wait time.Duration) (group string, members []zyre.Peer, err error) {
	isHere := func() bool { return len(node.PeersByGroup(FindGroup(node, name))) > 0 }
	if err := await(ctx, node, out, wait, isHere, true); err != nil {
		return "", nil, err
	}
	group = FindGroup(node, name)
	members = node.PeersByGroup(group)
	if len(members) == 0 {
		if text := UnreachableMembers(node, group); text != "" {
			return "", nil, fmt.Errorf("waited %v: no member is connected: %s", wait, text)
		}
		return "", nil, fmt.Errorf("waited %v: group %q has no members%s%s", wait, group, listPeers(node.Peers()), LeafHint(node))
	}
	return group, members, nil
}

// await waits until isHere returns true, and then until there have been no events for QuietTime. It
// waits at most for wait plus the time that pending connections need. If all is true, it also waits
// for delayed peers. It then prints the events. It returns an error only if ctx is done or printing
// fails.
func await(ctx context.Context, node *zyre.Node, out *console.Printer, wait time.Duration, isHere func() bool, all bool) error {
	began := time.Now()
	if err := AwaitFirst(ctx, node, wait, isHere); err != nil {
		return err
	}
	report := node.Diagnose()
	waiting, cancel := context.WithTimeout(ctx, min(wait-time.Since(began), discoveryLeft(&report, wait)))
	defer cancel()
	if all && isHere() {
		AwaitOthers(ctx, node, wait)
	}
	if err := awaitQuiet(ctx, waiting, node, out); err != nil {
		return err
	}
	if all && isHere() {
		// Introductions cause no events, so one may have arrived while the mesh seemed quiet.
		AwaitOthers(ctx, node, wait)
		warnOfMissingLeaves(node)
	}
	if node.Stats().Events > 0 {
		if err := awaitQuiet(ctx, waiting, node, out); err != nil {
			return err
		}
	}
	if ctx.Err() != nil {
		return fmt.Errorf("stopped while waiting: %w", ctx.Err())
	}
	return nil
}

// awaitQuiet receives events until none has arrived for QuietTime, or until waiting is done and it
// has received those that were queued by then. With --json, it prints them.
func awaitQuiet(ctx, waiting context.Context, node *zyre.Node, out *console.Printer) error {
	buf := make([]zyre.Event, 64)
	received := 0
	show := func(ev *zyre.Event) error {
		received++
		if out.JSON {
			out.Event(ev)
		}
		return nil
	}
	receive := func(ctx context.Context) (more bool, err error) {
		round, cancel := context.WithTimeout(ctx, QuietTime)
		defer cancel()
		return console.FollowBatch(round, node, out, buf, show)
	}
	var err error
	for more := true; more && waiting.Err() == nil; {
		more, err = receive(waiting)
	}
	last := received + node.Stats().Events
	for more := err == nil; more && received < last; {
		more, err = receive(context.WithoutCancel(ctx)) // Events are queued, so this will not block.
	}
	return err
}
