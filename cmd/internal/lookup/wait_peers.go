package lookup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

// AwaitMember waits up to wait for FindNode to resolve who among the members of a group, and then for
// the other nodes of ScopeOfOne.
func AwaitMember(ctx context.Context, node *zyre.Node, out *console.Printer, group, who string, wait time.Duration) (zyre.Peer, error) {
	find := func() (zyre.Peer, error) { return FindNode(node, node.PeersByGroup(group), who) }
	resolve := func() (zyre.Peer, error) { return ResolveNode(ctx, node, node.PeersByGroup(group), who) }
	return awaitFound(ctx, &Wait{Node: node, Time: wait, Scope: ScopeOfOne(node, who)}, out, who, find, resolve)
}

// AwaitReaders is like AwaitMembers for the peers of FindReaders.
func AwaitReaders(ctx context.Context, w *Wait, out *console.Printer, who string) ([]zyre.Peer, error) {
	find := func() ([]zyre.Peer, error) { return FindReaders(w.Node, who) }
	resolve := func() ([]zyre.Peer, error) { return ResolveReaders(ctx, w.Node, who) }
	w.Scope = ScopeOf(w.Node, who)
	return awaitFound(ctx, w, out, who, find, resolve)
}

// awaitFound runs w until find has a match for who, and then returns the result of resolve.
func awaitFound[T any](ctx context.Context, w *Wait, out *console.Printer, who string, find, resolve func() (T, error)) (found T, err error) {
	w.Audience = Called(w.Node, who)
	w.IsHere = func() bool {
		_, err := find()
		return !errors.Is(err, ErrNoPeer) // one, or too many
	}
	if err := RunAndPrint(ctx, w, out); err != nil {
		return found, err
	}
	found, err = resolve()
	if errors.Is(err, ErrNoPeer) {
		waitrule.WarnOfMissingLeaves(w.Node)
		err = fmt.Errorf("waited %v: %w%s", w.Time, err, UnreachableHint(w.Node, w.Audience))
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

// AwaitMembers completes w as a wait for all members of the named group, and runs its first part. It returns the
// group's name as its members spell it, or an error if there are none.
func AwaitMembers(ctx context.Context, w *Wait, out *console.Printer, name string) (group string, err error) {
	node := w.Node
	w.Scope = waitrule.All
	w.Audience = InGroup(name)
	w.IsHere = func() bool { return len(node.PeersByGroup(FindGroup(node, name))) > 0 }
	if err := RunAndPrint(ctx, w, out); err != nil {
		return "", err
	}
	group = FindGroup(node, name)
	if len(node.PeersByGroup(group)) > 0 {
		return group, nil
	}
	if text := UnreachableMembers(node, group); text != "" {
		return "", fmt.Errorf("waited %v: no member is connected: %s", w.Time, text)
	}
	return "", fmt.Errorf("waited %v: group %q has no members%s%s", w.Time, group, listPeers(node.Peers()), LeafHint(node))
}

// RunAndPrint calls RunFirst, and then PrintEvents. It also returns an error if ctx is done.
func RunAndPrint(ctx context.Context, w *Wait, out *console.Printer) error {
	err := w.RunFirst(ctx)
	if err == nil {
		err = PrintEvents(w.Node, out)
	}
	if err == nil && ctx.Err() != nil {
		return fmt.Errorf("stopped while waiting: %w", ctx.Err())
	}
	return err
}

// PrintEvents receives the events that are queued. With --json, it prints them.
func PrintEvents(node *zyre.Node, out *console.Printer) (err error) {
	buf := make([]zyre.Event, 64)
	left := node.Stats().Events
	show := func(ev *zyre.Event) error {
		left--
		if out.JSON {
			out.Event(ev)
		}
		return nil
	}
	for more := true; more && left > 0; {
		round, cancel := context.WithTimeout(context.Background(), waitrule.QuietTime) // Events are queued, so this will not block.
		more, err = console.FollowBatch(round, node, out, buf, show)
		cancel()
	}
	return err
}

// AwaitListed completes the wait of a command that has listened for wait, and is about to list the nodes of
// an audience. It warns on stderr about those that the list will lack.
func AwaitListed(ctx context.Context, node *zyre.Node, stderr io.Writer, wait time.Duration, audience waitrule.Audience) {
	w := Wait{Node: node, Time: wait, Scope: waitrule.All, Audience: audience, Since: time.Now().Add(-wait), Notice: NoticeOn(stderr)}
	if w.Run(ctx) == nil && ctx.Err() == nil {
		Warn(stderr, Unreachable(node, audience, ""))
	}
}

const (
	// slowDial is how long a secure dial may take if the round-trip time is 1 s, including one for ARP.
	slowDial = 6 * time.Second
	// slowPlainDial is slowDial without encryption. The margin is small, because the doctor waits this long
	// for a dial that a firewall drops, and must end within 5 s.
	slowPlainDial = 4200 * time.Millisecond
	// detourTrips is the number of round trips that a reverse or relayed connection may add.
	detourTrips = 15
)

// AwaitConnections is like AwaitListed for the doctor, whose purpose is to report nodes that do not answer.
// It waits only for those whose silence a slow link would explain.
func AwaitConnections(ctx context.Context, node *zyre.Node, wait time.Duration, isSecure bool) {
	detour := detourTrips * hooks.Of(node).Discovery(false).RTT
	timeout := slowPlainDial
	if isSecure {
		timeout = slowDial
	}
	isSlow := func(p *hooks.Pending) waitrule.Match { return matchIf(p.Silence < timeout+detour) }
	w := Wait{Node: node, Time: wait, Scope: waitrule.All, Audience: isSlow, Since: waitrule.StartOf(node)}
	_ = w.Run(ctx) // The doctor's next step notices if the node has closed.
}
