// Package lease provides distributed locks with an expiry, called leases. Use one to run a job on one
// node at a time while other nodes stand by.
//
//	// Set Discard if the program does not read events: unread ones would stall the node.
//	node, err := zyre.Start(ctx, zyre.Config{Discard: true})
//	...
//	defer node.Shutdown(ctx)
//	m, err := service.Of(node)
//	...
//	l, err := lease.Open(m, "primary", lease.Options{Voters: []zyre.ID{a, b, c}})
//	...
//	err = l.Run(ctx, func(ctx context.Context, term *lease.Term) error {
//		return work(ctx, term.Epoch()) // runs while this node holds the lease, and must stop when ctx ends
//	})
//
// A node that waits for the lease is a candidate, and the period for which it then holds the lease is a
// term. Each term has a number, called its epoch, which is greater than that of every earlier term as long
// as the voters keep their files.
//
// The voters are a fixed set of three or five nodes, each of which calls [Vote]. A quorum (a majority
// of the voters) grants the lease, so there is at most one holder even during a network partition.
// Nodes that cannot reach a quorum cannot hold the lease. A holder may also be a voter. If the holder
// crashes, failover takes four to six seconds.
//
// # Fencing
//
// A paused process or a delayed packet can still write after its term has ended. Send the epoch with
// every write as a fencing token, and have the storage reject any epoch below the highest that it has
// seen:
//
//	UPDATE job SET state = $1, epoch = $2 WHERE epoch <= $2
//
// An epoch can recur if a voter loses its state file and restarts with the same ID, because [Vote]
// cannot tell that from a first start. A fencing token is then not enough, but the record stays safe.
//
// # The record
//
// The voters can store a record for the holder: up to 8 MiB of keys with JSON values, which the next
// holder inherits. [Term.Update] runs linearizable transactions on it. The record survives the loss of
// a minority of the voters' disks. After the loss of a quorum, Update waits for an operator. The first use
// needs all voters.
//
// Only the holder can use the record, so it typically offers a service during its term. To make a
// request safe to repeat across holders, store its ID with its result in the same transaction, as
// examples/dispatcher does. The record has no watches or TTLs, and is not meant for large state.
//
// # Permissions
//
// With a roster (see package roster), a voter grants the lease only to a member with the hold
// permission, and a candidate counts only voters with the vote permission. If the roster has rules,
// several voters that run as the same member count as one. They count as more only if there are more
// voters than members with the vote permission.
//
// If the holder loses its permission, its term ends immediately. If a voter loses its permission, a
// term that depends on its vote ends within 4 s.
//
// # Choosing voters
//
// Two machines are not enough, because neither can distinguish a crash of the other from a network
// failure. Add any third device as a voter.
//
// All nodes must use the same list of voters. To change the list, first stop all voters and candidates.
// Each voter's file starts with the highest epoch that the voter has seen. Copy the file with the
// greatest such number to every voter on the new list. Do the same with the newest ".record" file, if any.
// Then restart the nodes.
//
// Never restore a voter's state file from a backup, and never run two copies of a voter. To restore the
// record, stop all voters and candidates, and copy the same ".record" file to every voter. To start with
// an empty record, delete those files instead, and remove the braces from every state file.
//
// # Slow links
//
// At 64 kbit/s with a 1 s round trip, large calls in both directions can delay renewals enough to
// end a term.
//
// # The voter's file
//
// The state file is one line with three fields: the highest epoch seen, the epoch of the last
// promise, and the holder's ID. If the file is moved or replaced by an older copy, a running voter
// logs a warning and writes it again. A voter never overwrites a file that is locked or has another
// format.
//
// A voter with a full disk renews its current promise, but makes no new ones. On a slow disk,
// saving the file plus one round trip must take less than 1.8 s.
package lease
