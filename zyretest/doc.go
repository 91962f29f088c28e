// Package zyretest helps you test programs that use a mesh. It needs neither a network nor root.
//
// [Simulate] runs unmodified programs on a simulated network in virtual time, so an hour of network
// partitions, slow links and crashes takes seconds:
//
//	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
//		lan.Host("ann", program)
//		lan.Host("bob", program)
//		lan.Chaos(time.Hour, zyretest.AllFaults)
//		time.Sleep(time.Minute)
//		// Check that the programs agree.
//	})
//
// [Start] and [Mesh] start nodes on loopback, in real time. These nodes send no beacons, and connect
// only to the nodes that the test specifies:
//
//	nodes := zyretest.Mesh(t, 3)
//
// For a guide, see https://github.com/zyremesh/go-zyre/blob/main/docs/guide/test-your-application.md.
//
// # Bridges in a simulation
//
// A bridge that loses its server blocks virtual time, because the NATS client holds a mutex while
// it reconnects. The client also keeps timers in a global pool. The tests in internal/suite/soak
// work around both problems, with a custom dialer and by calling runtime.GC twice before each
// simulation.
package zyretest
