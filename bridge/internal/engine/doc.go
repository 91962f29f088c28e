// Package engine is part of bridge: it decides which shouts to forward between the mesh of one site
// and the other sites, so that each shout arrives once even though several bridges receive it. It
// does no I/O: the driver passes it the messages of both sides, and performs its Effects.
//
// Every bridge of a site buffers each shout until it sees that the shout was forwarded. A local
// shout is confirmed when it comes back from the server, and a shout from another site when its
// mark is received in the mesh. One bridge is active, and its successor forwards whatever it leaves
// behind.
//
// # Timers
//
// docs/protocols/bridge.md specifies the messages. These timers prevent gaps and duplicates:
//
//   - A new bridge listens to the mesh for 2 s, subscribes, requests reports, and joins its site's
//     group 500 ms later. It leaves the local shouts until 250 ms after it subscribed to the site's
//     older bridges, so that a restart causes no duplicates. If it finds none, it forwards them.
//   - If a new bridge gets a report from a group member that it has not yet discovered in the mesh,
//     it waits for that member until 15 s after it subscribed.
//   - In a roster mesh, a new bridge waits until 5 s after it subscribed for the report of a peer in
//     its site's group. It requests reports for such peers at most once a second.
//   - The member with the lowest ID becomes active 1 s after it joined. It also waits until nothing
//     has arrived from its predecessor for 250 ms, and no bridge has sent BUSY for 1 s.
//   - A bridge sends BUSY while it waits for other bridges, and while its PING is queued behind its
//     own shouts. The active bridge sends BUSY while its PING is queued behind any data.
//   - The 2 s after which a stalled bridge is replaced start 1 s after the last BUSY. They are
//     extended by 1 s per 8 kB of the first pending shout, by at most 30 s.
//   - The round-trip time between a site's bridges is added once to the 1 s after BUSY, and twice
//     to those 2 s.
//   - A bridge that has left the group rejoins after 500 ms. If it has lost its server, that time
//     starts when it reconnects, and it asks for the shouts since 10 s before the last answered
//     PING.
//   - Reports are at least 1 s apart, unless the ask came from the same site. A bridge reads its
//     queued messages before it asks.
//   - A timeout for messages from the server expires only once a PING sent after its deadline has
//     been answered, so these timeouts adapt to latency and load.
package engine
