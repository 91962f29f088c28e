// Package lease lets one node at a time do a job that others stand by for.
//
//	// Discard: this program reads no events, and unread ones would stop the node.
//	node, err := zyre.Start(ctx, zyre.Config{Discard: true})
//	...
//	defer node.Shutdown(ctx)
//	m, err := service.Of(node)
//	...
//	l, err := lease.Open(m, "primary", lease.Options{Voters: []zyre.ID{a, b, c}})
//	...
//	term, err := l.Hold(ctx) // waits until this node holds the lease
//	...
//	err = work(term.Context(), term.Epoch())
//	err = term.Close(ctx)
//
// Three or five named nodes vote, with [Vote]. A majority of them grants the lease, so
// there is one holder also while the network is split, and none where no majority is. A
// holder may be a voter too. If it crashes, the next one begins after five or six seconds.
//
// # Fencing
//
// A program that was frozen, or a packet that was late, can still write after its term.
// Send the epoch with every write, and let the storage refuse an epoch below the highest
// that it has seen:
//
//	UPDATE job SET state = $1, epoch = $2 WHERE epoch <= $2
//
// # Rules
//
// With a roster (package roster), a voter promises the lease only to a member that may hold it,
// and a candidate counts only the voters of members that may vote. Where there are rules, each
// member counts for one voter, unless fewer members may vote than there are voters.
//
// # Two machines are not enough
//
// Neither of two can tell a dead partner from a cut cable. Add any third device as a voter.
//
// All nodes must name the same voters. To change the list, stop all voters and candidates,
// copy the file with the greatest first number to every voter on the new list, and start
// again. Never restore a voter's file from a backup, and never run two copies of a voter.
package lease
