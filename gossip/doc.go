// Package gossip is part of zyre: it implements ZGOSSIP, with which Zyre nodes find each other
// where beacons do not reach. Leaves connect to a hub at a known endpoint, and exchange tuples of
// key and value through it. The package works with hubs and leaves of CZMQ (zgossip). It remembers
// tuples that they lose, and expires tuples that they would keep forever.
//
// It contains the codec, and the protocol as a state machine without sockets, clock or goroutines.
// Package gossip/relay drives it over TCP. The rules for a driver are those of package node: make
// one call at a time, never let now go back, perform effects in the order of their fields, queue
// all Sends of a link in order, and never use a link number twice. The engine assigns odd numbers,
// and the driver even ones.
//
// # Messages
//
// Each message is one ZeroMQ frame. Numbers are big-endian.
//
//	offset  0            2     3           4
//	        signature:2  id:1  version:1   body
//	        AA A0              01
//
//	1 HELLO    leaf to hub   tell me all you have, and what comes
//	2 PUBLISH  both          key:string value:longstr ttl:4
//	3 PING     leaf to hub
//	4 PONG     hub to leaf
//	5 INVALID  hub to leaf   I do not know you: HELLO again
//
// A string has a one-byte length prefix, and a longstr a four-byte one. ttl is not used: this
// package writes 0 and ignores it.
//
// # Tuples
//
// The key of a node's tuple is its ID in 32 hex digits. The value is its endpoint; with
// CURVE, a bar and its public key in Z85 follow. A tuple is only a hint where to dial. A
// peer enters after HELLO (package node).
//
// A value without an endpoint, "" or "|key", means that the node has left. C hubs store it in place
// of the endpoint, so that new leaves do not dial the node, and C nodes log it. A node publishes it
// when it stops, and for a peer that has sent GOODBYE or whose process has exited.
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
// # States of a tuple
//
// A tuple is shown, which means that it is sent to others, while its leaf is connected,
// its hub has it, or this node is in session with its node. It is hidden when its leaf
// has gone, and soon forgotten. It is doubted when its node can't be reached, and is then
// tried at intervals. After 15 minutes it is forgotten, and returns if a hub still has it.
// It is dead when its node has left: for a while, a later connection has to publish it
// twice to restore it.
//
// The source is the observed behavior of CZMQ 4.2. docs/design/discovery.md describes the
// differences.
package gossip
