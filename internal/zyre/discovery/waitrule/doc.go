// Package waitrule decides how long a new node waits for its peers. The commands and Node.WaitDiscovery share it.
//
// # Pending nodes
//
// A node that a command is still waiting for is pending:
//
//   - A node that is known from a beacon, gossip, SWIM, a relay, --peer or an incoming connection is pending until
//     its handshake completes, on a direct, reverse or relayed path.
//   - An incoming connection that has not identified its node is pending until it closes or times out. It causes no
//     warning, because it may be a port scan, and no delay once all named recipients are connected.
//   - A gossip hub or SWIM seed is pending until it answers.
//   - A member's remembered address is pending until it answers, or until a dial fails other than by a timeout. It is
//     not pending if it is on a network whose beacons arrive.
//   - For "pub", a peer that uses topics is pending until it sends its filters, or has ignored the request for 5 s.
//   - For "publish", and the files of a piped "chat", a connected "receive" is pending until it fetches or declines
//     the files. "publish" asks a receiver with --from whether it wants them, but "chat" does not wait for it.
//   - For "log write", a connected collector is pending until it subscribes to the log.
//
// A refusal ends the wait for that node immediately: a closed port, another cluster, a rejected key or passphrase, or
// a beacon that announces its exit.
//
// # Time limits
//
// Pending nodes extend --wait by up to three times its value, but by at most 10 s. If --wait is at least 1 s, the
// extension also covers eight round trips, or 8 s while no peer is connected.
//
// Once a command has a recipient, only the nodes given with --peer get all of --wait and its extension. A hub, seed or
// remembered address from which nothing has arrived gets the shorter of --wait and 10 s.
//
// A command that addresses all recipients, or one by name, listens for 0.3 s for further nodes; "log write" does not.
// Nor does a command for one full ID, unless a roster is in use, because another node may have a newer one.
// If the round-trip time is 2 ms or more, as on Wi-Fi, a command for all recipients listens for at least 1.2 s,
// because beacons may be lost.
//
// A roster change first gives pending nodes 1.2 s plus eight round trips, in case one has a newer roster. Commands
// that only list, such as "roster list", wait for all pending nodes before they print.
//
// # Warnings
//
// If standard error is a terminal, a command for all recipients prints whom it is waiting for after 1.5 s. The final
// warning names the first 20 nodes that were left out, and counts the rest. It omits the nodes of other meshes, unless
// they were given with --peer.
package waitrule
