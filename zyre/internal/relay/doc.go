// Package relay is part of zyre: it drives the engine of package gossip over TCP. A Relay listens
// as a hub, connects to other hubs, or does both. In package zyre, each node with gossip has one.
// Without a node, it is a standalone hub.
//
// # Goroutines
//
// A Relay runs one goroutine per listening address, one per hub that is being dialed, and one that
// calls the Handler when necessary. Its connections have their own goroutines (see package link).
// All of them have exited when Close returns.
package relay
