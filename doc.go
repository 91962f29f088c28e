// Package gozyre is the index of go-zyre, a library for programs that communicate peer to peer on a
// local network, without a server. This package contains no code: import the packages that you need.
//
// # Discovery and messaging
//
//   - [github.com/zyremesh/go-zyre/zyre] discovers nodes, and provides topics, streams and raw messages.
//     Every program starts here.
//   - [github.com/zyremesh/go-zyre/gossip/swim] discovers nodes across subnets.
//   - [github.com/zyremesh/go-zyre/bridge] connects the meshes of several sites over NATS.
//
// # Calls, state and files
//
//   - [github.com/zyremesh/go-zyre/service] provides request-reply calls with load balancing.
//   - [github.com/zyremesh/go-zyre/shared] provides replicated key-value stores.
//   - [github.com/zyremesh/go-zyre/letters] provides store-and-forward messages for offline peers.
//   - [github.com/zyremesh/go-zyre/lease] provides distributed locks with an expiry.
//   - [github.com/zyremesh/go-zyre/content] transfers files between nodes.
//   - [github.com/zyremesh/go-zyre/filemq] transfers files without a node, and is compatible with FILEMQ
//     in C.
//
// # Chat
//
//   - [github.com/zyremesh/go-zyre/chat] provides rooms with history, private messages and attachments, for
//     your own chat application or bot.
//
// # Security
//
//   - [github.com/zyremesh/go-zyre/roster] secures a mesh with a signed membership list and access
//     rules.
//   - [github.com/zyremesh/go-zyre/curve] generates and stores keys, for a mesh without a roster.
//
// # Monitoring and testing
//
//   - [github.com/zyremesh/go-zyre/zrelog] sends logs to a collector on the mesh.
//   - [github.com/zyremesh/go-zyre/zyre/metrics] exports a node's metrics to Prometheus.
//   - [github.com/zyremesh/go-zyre/zyretest] runs your programs on a simulated network.
//
// Every other package supports one of those above, and the first sentence of its documentation
// names which one.
package gozyre
