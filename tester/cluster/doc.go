// Package cluster is part of tester: it runs fault scenarios on a virtual network of several hosts.
// Each host is a network namespace with real processes. Links are cut and restored, interfaces go
// down, addresses change, and processes are suspended or killed. Each scenario has quantitative
// expectations, and package check verifies the mesh guarantees. The requirements are those of
// package netlab.
//
// The nodes whisper ten times a second, and also shout and change groups, so messages are always in
// flight.
//
// # Slow links
//
// The slow-* and wifi-* scenarios send large messages, calls, leases, maps and files over slow
// links, and record no trace. Most slow-* scenarios limit the bandwidth with tc tbf. slow-lease and
// wifi-* use emulated Wi-Fi, which needs /dev/net/tun. The emulated channel carries one frame at a
// time, and TCP uses CUBIC.
//
// "make bench-wifi" prints the measurements of the wifi-* scenarios. Each is a single measurement,
// which fails if a session ends. In wifi-readings, the sensor passes 5 kB to ShoutLatest every 20
// ms, and the receiver samples the age of its newest reading every 10 ms.
package cluster
