// Package beacon is part of zyre: it implements discovery over UDP. It broadcasts datagrams on
// every chosen network interface, over IPv4 and IPv6, receives those of others, and watches
// interfaces and addresses.
//
// The caller decides what a beacon contains and when to send it (RFC 36, "Node Discovery and
// Presence").
//
// # Paths
//
// A [Path] is one address of one interface, with the address that it sends to: the broadcast
// address of a subnet, or an IPv6 multicast group. Over IPv6, an interface has only one path. Each
// path has a sending socket that is bound to its local address, because peers dial the source
// address of a beacon. A [Selector] chooses the paths. [Beacon.Report] explains why each address of
// the host was or was not chosen.
//
// To reach hosts with a different netmask, an IPv4 path also sends its first three datagrams, and
// then every 16th, to 255.255.255.255. It does so earlier if 32 s have passed.
//
// On loopback, beacons are broadcast to 127.255.255.255. A process tests once whether the system
// delivers that broadcast, which delays its first Open by at most 100 ms. If it does not, beacons
// are also sent to the multicast group 239.255.56.70, which other implementations do not use. This
// fallback is meant for macOS, but has been tested only on Linux.
//
// # Failure
//
// Network conditions never cause an error. A Beacon opens without any interface, and survives
// sleep, unplugged cables and changed addresses. It reopens broken sockets within a second, and
// counts the datagrams that it could not send.
//
// # Sharing
//
// All Beacons of a process share one goroutine that watches the interfaces. Beacons on the same
// port also share their sockets: one receiving socket and goroutine per address family, and one
// sending socket per address. A process must stay in one network namespace.
//
// # Choosing interfaces
//
// If an interface has two IPv4 addresses in the same subnet, beacons are sent from the first.
//
// If a selector contains only exclusions, such as !eth1 or !::/0 (no IPv6), they are removed from
// the default selection. Otherwise a node uses, and accepts connections on, only the listed
// interfaces. If an interface does not exist yet, the node waits for it. An exclusion overrides the
// other entries.
package beacon
