// Package gossip is part of zyre: it implements ZGOSSIP, with which Zyre nodes find each other
// where beacons do not reach. Clients, called leaves, connect to a hub at a known endpoint, and
// exchange key-value pairs, called tuples, through it. The package is compatible with CZMQ's
// zgossip. Unlike CZMQ, it restores tuples that a hub has lost, and expires those of dead nodes.
//
// The package contains the codec, and implements the protocol as a state machine without sockets,
// clock or goroutines. Package zyre/internal/relay drives it over TCP. The rules for a driver are those of
// package node: make one call at a time, never pass an earlier time than in the previous call,
// perform effects in the order of their fields, queue all Sends of a link in order, and never use a
// link number twice. The engine assigns odd numbers, and the driver even ones.
//
// # Messages
//
// Each message is one ZeroMQ frame. Numbers are big-endian.
//
//	offset  0            2     3           4
//	        signature:2  id:1  version:1   body
//	        AA A0              01
//
//	1 HELLO    leaf to hub   requests all current and future tuples
//	2 PUBLISH  both          key:string value:longstr ttl:4
//	3 PING     leaf to hub
//	4 PONG     hub to leaf
//	5 INVALID  hub to leaf   the leaf is unknown, and must send HELLO
//
// A string has a one-byte length prefix, and a longstr a four-byte one. ttl is not used: this
// package writes 0 and ignores it.
//
// # Tuples
//
// The key of a node's tuple is its ID in 32 hex digits. The value is its endpoint, followed in a
// secure mesh by "|" and its public key in Z85. A tuple is only a hint about where to dial: the
// node becomes a peer after it has sent HELLO (see package node).
//
// A value without an endpoint, "" or "|key", means that the node has left. C hubs store it in place
// of the endpoint, so that new leaves do not dial the node, and C nodes log it. A node publishes it
// when it stops, and for a peer that has sent GOODBYE or whose process has exited.
//
// A node publishes the local address of its connection to the hub, unless zyre.Config.Listen,
// Interface or Advertise overrides it.
//
// # Observed endpoints
//
// A node behind NAT publishes an address that others cannot dial. Its hub then publishes a second
// tuple, with the key "observed/ID". The value is an endpoint with the source address of the node's
// connection and the port of the node's tuple; an empty value withdraws it. It is stored with the
// node's tuple, and is removed when that tuple changes or is removed.
//
// These tuples are sent only on connections whose two ends have announced the extension. A leaf
// does so if the hub has an ID in READY: its HELLO has the body of a PUBLISH, with the key
// "observed". The value is "ID,address", with the local address of the connection, or empty if
// the leaf is not a node. The hub answers with such a HELLO, whose value is empty.
//
// Peers try both the published and the observed endpoint. CZMQ does not support the observed one.
//
// # States of a tuple
//
// A tuple is "shown", which means that it is sent to others, while the leaf that published it is
// connected, while a hub provides it, or while this node has a session with its node. When its leaf
// disconnects, it is "hidden", and forgotten after 30 s.
//
// A tuple is "doubted" if its node cannot be reached. The node is then dialed for 30 s at a time
// (zyre.Config.Expired), with pauses of 30 s. With more than 32 doubted tuples, the pauses double
// up to 4 minutes. While its leaf is connected, a doubted tuple is still sent to new leaves, which
// may be able to reach the node. Otherwise it is forgotten after 15 minutes, and the hubs are asked
// for their tuples again.
//
// A tuple is "dead" when its node has left. For the next 2 minutes, a connection that was opened
// later must publish it twice to restore it.
//
// # Timeouts and limits
//
// A leaf pings a CZMQ hub every 350 ms. A go-zyre hub never forgets a connected leaf, and is pinged
// only every 2 s. If a peer uses only beacons, the nodes that connect to it publish its tuple after
// 0.5 to 1 s.
//
// By default, a hub stores 8192 tuples of up to 1 KiB, and queues 16 MiB per connection. One leaf
// may publish half of the tuples, and all leaves at one address three quarters of what others leave.
// Package node dials at most 64 gossiped peers concurrently, and those that have not answered can
// fill at most half of its peer table.
//
// The implementation is based on the observed behavior of CZMQ 4.2. docs/design/discovery.md
// describes the differences.
//
// # Recovery
//
// If a hub fails, nodes stay connected to each other, and redial the hub with exponential backoff
// from 0.1 s to 2 s. After a network partition, nodes reconnect within about a minute, or four
// minutes if more than 32 nodes were unreachable.
package gossip
