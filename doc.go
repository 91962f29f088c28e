// Package gozyre is the index of go-zyre, a library for programs that communicate peer to peer on a
// local network, without a server. This package contains no code: import the packages that you need.
//
// # The core
//
//   - [github.com/zyremesh/go-zyre/zyre] discovers nodes, and provides topics, streams and raw messages.
//     Every program starts here, and many need nothing else.
//   - [github.com/zyremesh/go-zyre/curve] generates and stores keys, for a mesh without a roster.
//
// Package zyre is built on curve, node, zre, beacon, link and gossip.
//
// # Layers
//
// A program links only the layers that it imports.
//
//   - [github.com/zyremesh/go-zyre/service] provides request-reply calls with load balancing.
//   - [github.com/zyremesh/go-zyre/shared] provides replicated key-value stores.
//   - [github.com/zyremesh/go-zyre/letters] provides store-and-forward messages for offline peers.
//   - [github.com/zyremesh/go-zyre/lease] provides distributed locks with an expiry, and a small
//     linearizable store for the holder.
//   - [github.com/zyremesh/go-zyre/content] transfers files between nodes.
//   - [github.com/zyremesh/go-zyre/chat] provides rooms with history, private messages and attachments, for
//     your own chat application or bot.
//   - [github.com/zyremesh/go-zyre/roster] secures a mesh with a signed membership list and access
//     rules.
//   - [github.com/zyremesh/go-zyre/bridge] connects the meshes of several sites over NATS.
//   - [github.com/zyremesh/go-zyre/zrelog] sends logs to a collector on the mesh. To embed a collector, use
//     zrelog/collector, zrelog/page, and zrelog/store with its packages sqlite and postgres.
//
// # Other packages
//
//   - [github.com/zyremesh/go-zyre/filemq] transfers files without a node, and is compatible with FILEMQ
//     in C. Its stores are filemq/dirstore and filemq/memstore.
//   - [github.com/zyremesh/go-zyre/gossip/swim] discovers nodes across subnets.
//   - [github.com/zyremesh/go-zyre/zyre/metrics] exports a node's metrics to Prometheus.
//   - [github.com/zyremesh/go-zyre/zyretest] runs your programs on a simulated network.
//
// Applications do not need the remaining packages. The first sentence of each one's documentation names the package
// that it supports. https://github.com/zyremesh/go-zyre/blob/main/docs/reference/compatibility.md says which are stable.
package gozyre
