// Package doctor implements "zyre doctor". It extends the report of a node with what peers see,
// beacons on other ports and MTU probes, and prints the causes of connection problems with their
// remedies.
//
// # Findings
//
// Wi-Fi clients that are isolated by their access point cannot discover each other without a relay.
// The doctor then reports unseen-node or peers-apart if the mesh has a wired node, and nobody-heard
// otherwise.
//
// To detect other-port, the doctor listens on all UDP ports if it runs on Linux as root or with
// CAP_NET_RAW. Otherwise it listens on the ports within 10 of its own beacon port, and within 10 of
// 5670.
//
// For shared-key, hosts behind one NAT address count as one. Nodes named after their own roster
// member are exempt from duplicate-name.
//
// Some problems are reported with a lower severity in these cases:
//
//   - own-beacons-unheard is a remark if the node has peers over reverse or relayed connections.
//   - not-authorized is a remark if the other node uses a passphrase, while this node uses a roster
//     and already has peers.
//   - other-port is a warning if this node has peers.
//   - security-mismatch is a warning if no outgoing connection was affected.
//   - seed-unreachable is a warning if other members are known.
//
// # Warnings from other commands
//
// Other commands print a warning if mismatched security settings keep them from connecting to any
// peer. The warning appears after 3 s, or when the command exits. With a roster, nodes that run as
// the same member do not count as peers. If SWIM is the only discovery method, a wrong passphrase
// is reported as an unreachable seed.
//
// # MTU black holes
//
// Commands run the MTU probe of "zyre doctor" when a transfer stalls. "zyre publish" and "zyre
// call" then print the advice and exit with status 1 within about 40 s, unless another receiver or
// service instance is still reachable. "zyre publish --stay" keeps running, and an undelivered
// letter stays queued. Over a relay or a reverse connection, a call may take a minute to fail, or
// fail without the advice.
//
// The probe works with any Zyre implementation, but tests only outgoing packets.
package doctor
