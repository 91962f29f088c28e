// Package swim discovers nodes with the SWIM gossip protocol, using hashicorp/memberlist. A node that
// knows the address of one member discovers all others, across subnets and data centers, without a hub.
//
//	cfg := zyre.Config{Swim: &zyre.SwimConfig{Driver: swim.Driver, Seeds: []string{"10.0.0.5:7946"}}}
//
// SWIM supplies only hints. A member's metadata tells the node where to dial, and the peer enters only
// after the usual HELLO. When SWIM reports a member as failed, the node sends the peer a PING, and
// removes it if there is no reply. This detects failures seconds before Config.Expired would.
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
// A member's name is its node ID plus a random suffix, so that a restarted node is not confused with the
// failed one. Nodes of other clusters, and members without valid metadata, are not dialed.
//
// # Goroutines
//
// The driver runs one goroutine that joins and rejoins, in addition to those of memberlist. A memberlist
// probe may still be running after the node is closed. It has no effect, and exits within seconds.
package swim
