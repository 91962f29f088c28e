// Package swim discovers nodes with the SWIM gossip protocol, using hashicorp/memberlist. A node that
// knows the address of one member discovers all others, across subnets and data centers, without a hub.
//
//	cfg := zyre.Config{Swim: &zyre.SwimConfig{Driver: swim.Driver, Seeds: []string{"10.0.0.5:7946"}}}
//
// SWIM is used only for discovery: the node dials the endpoints that a member announces, and
// messages are then sent over the usual direct connections. When SWIM reports a member as failed,
// the node sends the peer a PING, and removes it if there is no reply. This usually detects a
// failure well before zyre.Config.Expired has passed.
//
// # Rejoining
//
// Members that declared each other dead during a network partition never probe each other again. A
// node therefore contacts its seeds every 0.5 to 5 s while it is alone and for five minutes after
// it has lost a member, and every 30 s otherwise. SWIM restarts when the host's address changes,
// because memberlist cannot change its advertised address.
//
// # Metadata
//
// A member's metadata is a MessagePack map:
//
//	v   1
//	id  the node's ID, 16 bytes
//	ep  its endpoints, as many as fit into 512 bytes
//	key its public key in Z85, absent without CURVE
//	cl  its cluster, absent if it has none
//
// A member's name is its node ID plus a random suffix, because memberlist rejects a known name at a
// new address until the old member has left, or has been dead for five minutes. Nodes of other
// clusters, and members without valid metadata, are not dialed.
//
// # Timeouts
//
// SWIM detects a failed member in 5 to 10 s. The member's peers then ping it, and report EXIT if it
// does not answer within 2 s. Without zyre.SwimConfig.WAN, SWIM's probes time out when the
// round-trip time reaches 1 s.
//
// # Goroutines
//
// The driver runs one goroutine that joins and rejoins, in addition to those of memberlist. A memberlist
// probe may still be running after the node is closed. It has no effect, and exits within seconds.
package swim
