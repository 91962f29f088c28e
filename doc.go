// Package gozyre is the index of a library for programs that work together on a local network,
// without a server. It has no code: import the packages for your task.
//
// # Find peers and talk to them
//
//   - [github.com/zyremesh/go-zyre/zyre] discovers nodes, and provides topics, streams
//     and raw messages. Every program starts here.
//   - [github.com/zyremesh/go-zyre/gossip/swim] finds nodes across subnets.
//   - [github.com/zyremesh/go-zyre/bridge] joins the meshes of several sites over NATS.
//
// # Share work and data
//
//   - [github.com/zyremesh/go-zyre/service] calls services of peers by name.
//   - [github.com/zyremesh/go-zyre/shared] shares maps among peers.
//   - [github.com/zyremesh/go-zyre/letters] keeps messages for peers that are away.
//   - [github.com/zyremesh/go-zyre/lease] lets one node at a time do a job.
//   - [github.com/zyremesh/go-zyre/content] publishes and receives files.
//   - [github.com/zyremesh/go-zyre/filemq] does that without a node, also with FILEMQ in C.
//
// # Decide who may do what
//
//   - [github.com/zyremesh/go-zyre/roster] secures a mesh with one list of members and rules.
//   - [github.com/zyremesh/go-zyre/curve] makes and stores keys, for a mesh without a roster.
//
// # Watch and test
//
//   - [github.com/zyremesh/go-zyre/zrelog] sends logs to a collector on the mesh.
//   - [github.com/zyremesh/go-zyre/zyre/metrics] exports the figures of a node to Prometheus.
//   - [github.com/zyremesh/go-zyre/zyretest] runs your programs on a simulated network.
//
// Every other package says in its first sentence what it is part of.
package gozyre
