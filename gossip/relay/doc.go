// Package relay is part of zyre: it drives the engine of package gossip over TCP. A Relay listens
// as a hub, connects to other hubs, or does both. In package zyre, each node with gossip has one.
// Without a node, it is a hub that is not a peer.
//
// # Goroutines
//
// A Relay has one goroutine for each address that it listens on, those of its connections
// (package link), one for each hub that is being dialed, and one while there are calls of
// the Handler. When Close returns, all goroutines have ended.
package relay
