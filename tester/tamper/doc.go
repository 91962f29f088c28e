// Package tamper is part of tester: it corrupts the traffic of running nodes. All their connections
// and beacons pass through a proxy that flips, removes, repeats, reorders, truncates and inserts
// bytes. The nodes must survive this, reconnect afterwards, and leak no resources. Secure nodes
// must not accept forged data.
//
// On each connection, the proxy corrupts one frame in 3, 8, 30, 120 or 500, or none at all. It
// flips up to three bits, removes or inserts up to 40 bytes, repeats or swaps data, or closes the
// connection in mid-frame. One beacon in four is forged, but never with an address outside the
// test.
//
// Each message carries a sequence number and a tag that only the test can generate. After the run,
// the nodes must have leaked no goroutines, no file descriptors, and at most 8 MiB of heap.
package tamper
