// Package zyretest tests programs that use a mesh. It needs neither a network nor root.
//
// [Simulate] runs unchanged programs on a virtual network, in virtual time, so an hour of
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
// [Start] and [Mesh] start nodes on loopback, in real time. These nodes send no beacons, and
// meet only the nodes that a test names:
//
//	nodes := zyretest.Mesh(t, 3)
//
// The guide is https://github.com/zyremesh/go-zyre/blob/main/docs/guide/test-your-application.md.
package zyretest
