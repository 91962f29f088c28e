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
//	err = node.WaitDiscovery(ctx) // a new node has no peers yet
//	...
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
// program should set Config.Discard.
//
// The loop that reads events may also send, as examples/echo does. Two such loops cannot deadlock until one
// has fallen behind by 192 MiB or a million messages, and three or more until one is 64 MiB behind. For more,
// send from a second goroutine: see [Node.Whisper].
//
// A layer is a component that runs on top of a node, such as a service.Mesh, a shared map or a lease.
// Layers handle their own messages, and [Node.Shutdown] closes them.
//
// # Delivery
//
// A node reports Enter when a peer has connected, and Exit when it is gone. Between the two, messages to
// that peer arrive once and in order. Between go-zyre nodes, a session also survives broken connections
// and short outages. When a session does end, Exit counts the messages that may have been lost.
// [Node.Flush] and [Node.Close] wait until peers have acknowledged what was sent. All queues are bounded by
// [Limits]: a slow reader of events slows down its senders, and a slow subscription drops its oldest
// messages. [Guarantees] has the exact promises and their limits.
//
// # Discovery
//
// Nodes find each other by UDP beacons. Where broadcasts do not reach, use Config.Peers, a relay, gossip
// or SWIM. Two nodes connect if either can dial the other, or if both reach a node with Config.Relay. If
// they do not, [Node.Diagnose] explains why. See [Discovery].
//
// # Security
//
// Without Config.Security, anyone on the network can join, listen, and send under any name. With it,
// everything except beacons is encrypted, and every peer authenticates with its key. The fields of
// [Security] decide who may join, and package roster adds roles and access control. The [security policy]
// lists what outsiders and members can still do.
//
// # Concurrency
//
// All methods are safe for concurrent use. The node calls the application only through Config.Logger,
// Config.Network, Security.Authorize, an [Observer], [Node.Handle] and [Node.OnShutdown]. When Close
// returns, the node's [goroutines] have exited, except for a call of Config.Logger that takes longer than
// a second.
//
// [Guarantees]: https://github.com/zyremesh/go-zyre/blob/main/docs/reference/guarantees.md
// [Discovery]: https://github.com/zyremesh/go-zyre/blob/main/docs/guide/discovery.md
// [security policy]: https://github.com/zyremesh/go-zyre/blob/main/SECURITY.md
// [goroutines]: https://github.com/zyremesh/go-zyre/blob/main/docs/design/engine.md#goroutines
package zyre
