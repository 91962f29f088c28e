// Package zyre connects programs on a local network, without a broker or configuration. Nodes
// discover each other, and then exchange messages over direct connections. They speak ZRE (RFC 36),
// so they share a mesh with the C library Zyre and its ports.
//
// Start one node for each program. All fields of [Config] are optional:
//
//	node, err := zyre.Start(ctx, zyre.Config{Name: "kitchen", Discard: true})
//	if err != nil {
//		return err
//	}
//	defer node.Shutdown(ctx)
//
// Topics provide publish-subscribe messaging, with MQTT-style wildcards:
//
//	sub, err := node.Subscribe("home/+/temperature")
//	...
//	for m, err := range sub.Messages(ctx) { ... }
//
//	err = node.PublishJSON(ctx, "home/kitchen/temperature", 21.5)
//
// Package service provides request-reply calls with load balancing:
//
//	mesh, err := service.Of(node)
//	...
//	_, err = mesh.Serve("resize", handler)
//
//	thumbnail, err := mesh.Call(ctx, "resize", photo)
//
// Streams provide a net.Listener and a net.Conn for HTTP, gRPC and other TCP protocols:
//
//	listener, err := node.Listen("tcp", ":80")
//
//	conn, err := node.Dial(ctx, "tcp", "kitchen:80")
//
// # Choosing how to send
//
//	To                               Send with          Receive with
//	notify whoever is interested     Publish            Subscribe
//	ask one node and get a reply     service.Mesh.Call  service.Mesh.Serve
//	use an existing TCP protocol     Dial               Listen
//	know who is online                                  WatchPeers, Peers
//	keep the latest value of a key   shared.Map.Set     shared.Map.Get, Watch
//	reach a node that is offline     letters.Box.Post   letters.Box.Receive
//	talk to C Zyre or pyre           Whisper, Shout     Events
//
// Whispers (to one peer) and shouts (to a group) are ZRE's own messages, on which topics and calls are
// built. A program that uses whispers or shouts directly must keep reading [Node.Events]; any other
// program should set Config.Discard. Do not send from the loop that reads events: two nodes that do so
// can block each other until one disconnects the other. Send from a second goroutine, as examples/echo
// does.
//
// A layer is a component that runs on top of a node, such as a service.Mesh, a shared map or a lease.
// Layers handle their own messages, and [Node.Shutdown] closes them.
//
// # Guarantees
//
// Order and loss. A node reports an Enter event when a peer connects, and an Exit event when the
// peer is gone. Between these events, messages to the peer arrive complete, in order and exactly
// once. If a connection breaks or a host changes its address, two nodes of this library resume
// their session without an event, provided that no message was lost. Otherwise, Exit reports the
// reason and how many messages may have been lost; they are not sent again. Messages from different
// nodes may arrive in a different order at different receivers.
//
// Presence. Enter means that both sides can send, so you can always reply to a peer. Every Enter is
// followed by one Exit, and every Join by a Leave or by the peer's Exit. When the node itself
// closes, it reports one Stop event instead of an Exit for each remaining peer. If more than 4096
// of these events are queued, the node removes pairs that cancel each other, such as a Join and its
// Leave.
//
// Backpressure. All queues are limited in messages and bytes: see [Limits]. Whisper, Shout and
// Publish block while the outgoing queue to a receiver is full. Shout and Publish queue a message
// either for all receivers or for none. An application that reads its events slowly slows down its
// senders, and loses nothing. A peer that accepts no data for the duration Config.SlowPeer is
// disconnected, so that it cannot hold up the others indefinitely. Only a [Subscription], TryShout
// and ShoutLatest drop messages instead of blocking. A Subscription and TryShout report what they
// drop.
//
// Slow links. A transfer does not time out while it makes progress, however long a message takes.
// Later messages to that peer wait behind it. Close also waits while there is progress, and reports
// messages that peers have not acknowledged.
//
// Firewalls. Two nodes connect if either can dial the other, or if both reach a node with
// Config.Relay. [Peer] reports the path. A session moves to a direct path when one appears, without
// losing a message.
//
// Failure detection. When a process crashes, its host normally closes its connections and refuses new
// ones, and peers detect the crash within a second. Otherwise, they detect it after Config.Expired.
// Peers notice a closed node within 100 ms. After a network partition heals or a host wakes up, all
// nodes reconnect within three beacon intervals. If nodes do not connect, [Node.Diagnose] explains
// why.
//
// Hostile input. Nothing that arrives from the network can crash or block a node, or make it exceed
// its limits. A peer that violates ZRE is disconnected, and other peers are not affected.
//
// # Security
//
// Without Config.Security, anyone on the network can join, listen, and send under any name. With
// it, everything except beacons is encrypted, and every peer authenticates with its key. The fields
// of [Security] decide who may join, and package roster adds roles and access control. An ID
// belongs to the first key that uses it, for as long as that peer is connected. Beacons are not
// authenticated, so a node treats them only as hints about where to dial. A secure node does not
// connect to insecure ones.
//
// With Security.Known, a peer without a persistent ID adds a line to the file every time it starts,
// and new peers are rejected once the file contains 10,000 IDs.
//
// # Discovery
//
// Whenever a static peer (Config.Peers) is disconnected, the node redials it with exponential
// backoff from 0.1 s to 10 s. A host name is resolved on every attempt, and its addresses are
// dialed 250 ms apart. A link-local address should include the interface, as in
// tcp://[fe80::5%eth0]:41000. Otherwise the node tries the address on every interface.
//
// Config.Advertise works even if several containers have the same internal address and port.
// Config.Listen and Config.Interface also restrict whom a node connects to. For example, a node
// that listens on 127.0.0.1 connects only to nodes on the same host, even if a relay is available.
//
// On Linux, two go-zyre nodes stay connected if an interface is down for less than Config.Expired.
//
// # Low power
//
// With Config.LowPower, a node takes longer to detect an unresponsive peer or gossip hub:
//
//	                                                    Default  Low power
//	Evasive: the peer loses power or its network        5.5 s    8 s
//	Evasive: an idle peer that does not use beacons     5.5 s    32 s
//	Evasive: only the TCP connection fails              5.5 s    32 s
//	Exit                                                30 s     60 s
//	gossip hub timeout                                  16 s     30 s
//
// A keyring or roster is reloaded every 2 s instead of every second. Leases, calls and maps are not
// affected. While a third-party implementation is connected, a low-power node sends a beacon every
// second, and pings that peer after 5 s of silence.
//
// # Concurrency
//
// All methods are safe for concurrent use. The node calls the application only through Config.Logger,
// Security.Authorize, an [Observer], [Node.Handle] and [Node.OnShutdown].
//
// A node with P peers runs these goroutines:
//
//   - one that accepts connections, and one for each handshake, up to Limits.HalfOpen;
//   - 2P readers, as each peer has two connections; on Linux, only for connections that are in use;
//   - a writer for each connection that has data which the caller could not write immediately;
//   - one for each peer that is being dialed; the whole process dials a few dozen at a time;
//   - one that watches Security.Allow if it is a file or directory, or three that synchronize a
//     roster; one that maintains Security.Known;
//   - one each for shouts to many members, for published messages and for Config.Logger, while there
//     is something to write;
//   - one for each peer that runs "zyre doctor", up to four;
//   - one for each reverse connection that is being opened, one for each listening socket of
//     [Node.PeerNetwork], and at a relay two for each forwarded connection;
//   - one for each stream that is being opened or closed;
//   - one while Close waits for acknowledgments;
//   - with gossip, one for each endpoint of GossipBind, one for each hub that is being dialed, a reader
//     and a writer for each connection, and one while tuples are queued;
//   - with SWIM, those of package gossip/swim.
//
// All nodes of a process share one goroutine that watches the network interfaces, and one or two for
// each UDP port (the second for IPv6). On Linux, they also share one that polls idle connections, and
// one that waits for changes of the interfaces.
//
// When Close returns, all goroutines of the node have exited, except for a call of Config.Logger that
// takes longer than a second.
package zyre
