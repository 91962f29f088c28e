// Package zyre connects programs on a local network without a server or
// configuration. Nodes find each other, join groups and exchange messages. They
// speak ZRE (RFC 36), and work with nodes of the C library zyre and of other
// implementations of that protocol.
//
//	node, err := zyre.Start(ctx, zyre.Config{Name: "alice", Groups: []string{"CHAT"}})
//	if err != nil {
//		return err
//	}
//	defer node.Close(context.Background())
//	for ev, err := range node.Events(ctx) {
//		if err != nil {
//			return err
//		}
//		switch ev.Kind {
//		case zyre.Enter:
//			fmt.Println(ev.Name, "is here")
//		case zyre.Shout, zyre.Whisper:
//			fmt.Printf("%s: %s\n", ev.Name, ev.Frames)
//		}
//	}
//
// An application needs these types:
//
//   - [Config] has the settings of a node. The zero value works.
//   - [Node] sends messages, returns events and lists peers. [Start] makes one.
//   - [Event] is something that happened. [EventKind] says what.
//   - [Peer] describes another node. [ID] identifies it.
//   - [Security] encrypts, and decides who may join.
//   - [Limits] bounds the memory that peers can use.
//
// The other types serve special needs. [Report] and the types of its fields
// explain why nodes do or do not see each other: see [Node.Diagnose]. [Stats]
// counts. [Observer] watches a node for logs and metrics. [GossipHub] helps nodes
// to find each other where broadcasts do not reach, and [SwimConfig] does the same
// without a hub.
//
// # Guarantees
//
// Order and loss. Messages from one node to another arrive in the order in which
// they were sent, once, and all of them, from the peer's Enter until its Exit. If a
// connection breaks or a host changes its address, two nodes of this library resume
// their session without an event, provided that no message was lost. Otherwise,
// Exit reports the reason and how many messages may be lost.
//
// Visibility. Enter means that both sides can send, so a peer that is visible can
// be answered. Every Enter is followed by one Exit, and every Join by one Leave or
// by the Exit of the peer. When the node itself is closed, Stop takes the place of
// the remaining Exits. If more than 4096 of these events wait to be received, the
// node removes those that cancel each other, such as a Join and its Leave.
//
// Slow receivers. Queues are bounded in messages and bytes, and a full queue drops
// nothing. Whisper waits for room until its context ends. Shout reaches all members
// or, if it returns an error, none. TryShout never waits: it skips members without
// room, and returns their IDs. A peer that accepts no data for Config.SlowPeer
// is disconnected with reason overflow, so it cannot delay the others for longer.
// An application that does not receive slows down those that send to it, while its
// node continues to answer their PINGs.
//
// Slow links. A peer whose bytes move is alive, however long a message takes. Later
// messages to that peer wait behind it. ShoutLatest replaces readings that wait. Close
// waits while bytes move, and reports what peers have not confirmed.
//
// Do not send from the loop that receives: two nodes that do so can wait for each
// other until one disconnects the other. Send from a second goroutine, as
// examples/echo does.
//
// Firewalls. Two nodes connect if either can dial the other, or if both reach a node
// with Config.Relay. [Peer] reports the path. A session moves to a direct path when one
// appears, without losing a message.
//
// Hostile input. Nothing that arrives from the network can crash or block a node,
// or make it use more memory than Limits allows. A peer that violates the protocol
// is disconnected; the other peers are not affected.
//
// Time. A process that dies is noticed within a second if the network reports it:
// its connection closes, and its port refuses a new one. Otherwise, it is noticed
// after Config.Expired. Peers notice a node that was closed within 100 ms. When a
// network comes back or a host wakes up, all pairs of nodes are connected again
// within three beacon intervals.
//
// Not guaranteed: a message to a peer that exits may be lost, and is not sent again.
// Shouts of two nodes may arrive in a different order at different members. Without
// Config.Security, anybody on the network can join, listen, and send in the name of
// another node.
//
// # Security
//
// With Config.Security, everything but beacons is encrypted, and every peer proves
// that it owns its key. The fields of [Security] decide who may join. An ID belongs
// to the first key that uses it, for as long as that peer is connected. Unproved
// claims, such as beacons, only suggest where to dial. Nodes without security are
// neither dialed nor accepted.
//
// # Concurrency
//
// All methods may be called from any goroutine. The node calls the application only
// through Config.Logger, Security.Authorize, an [Observer] and [Node.Handle].
//
// A node with P peers runs these goroutines:
//
//   - one that accepts connections, and one for each handshake (Limits.HalfOpen is
//     the bound);
//   - 2P readers, as each peer has two connections; on Linux, only for connections
//     that are in use;
//   - a writer for each connection, while data waits that the caller could not
//     write at once;
//   - one for each peer that is being dialed; all nodes of the process together
//     dial a few dozen peers at a time;
//   - one that watches Security.Allow, if that is a file or folder, or three that keep
//     a roster; one that keeps Security.Known;
//   - one that writes shouts to many members, and one that writes to Config.Logger,
//     while there is something to write;
//   - one for each peer that is a zyre doctor, at most four;
//   - one for each reverse connection that is being opened, one for each socket of
//     [Node.PeerNetwork] that listens, and at a relay two for each forwarded connection;
//   - one while Close waits for confirmations;
//   - with gossip, one for each endpoint of GossipBind, one for each hub that is
//     being dialed, a reader and a writer for each connection, and one while tuples
//     wait to be handled;
//   - with SWIM, those of package gossip/swim.
//
// All nodes of a process share one goroutine that watches the network interfaces,
// one or two for each UDP port (the second for IPv6), and on Linux one that waits
// for idle connections and one that waits for changes of the interfaces.
//
// When Close returns, all goroutines of the node have ended. The exception is a
// call of Config.Logger that takes longer than a second.
package zyre
