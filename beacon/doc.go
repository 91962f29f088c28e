// Package beacon is part of zyre: it implements discovery over UDP. It broadcasts datagrams on
// every chosen network interface, over IPv4 and IPv6, receives those of others, and watches
// interfaces and addresses.
//
// It does not know the content of beacons, or when to send them (RFC 36, "Node Discovery
// and Presence").
//
// # Paths
//
// A [Path] is one address of one interface, with the address that it sends to: the
// broadcast address of a subnet, or an IPv6 multicast group. Over IPv6, an interface has
// only one path. Each path has a sending socket with that address, because peers dial the
// source address of a beacon. A [Selector] chooses the paths. [Beacon.Report] has the
// choice and its reason for every address of the host.
//
// A process tests once whether loopback carries broadcasts, which delays its first Open by
// at most 100 ms. If it does not, beacons on loopback also go to the multicast group
// 239.255.56.70.
//
// # Failure
//
// Network conditions never cause an error. A Beacon opens without any interface, and survives
// sleep, unplugged cables and changed addresses. It reopens broken sockets within a second, and
// counts the datagrams that it could not send.
//
// # Sharing
//
// All Beacons of a process share one goroutine that watches the interfaces. Those on the
// same port share one receiving socket with its goroutine for IPv4 and one for IPv6, and
// one sending socket for each address. A process must stay in one network namespace.
package beacon
