// Package lossy contains only tests. They run healthy nodes in virtual time, on a network that loses packets as
// WiFi does: each segment, SYN, FIN and reset can be up to 7 s late, independently of other connections, and
// beacons and resets can be lost. docs/reference/testing.md shows how to run them.
//
// In TestHealthyNodes, two to four nodes whisper and shout to each other through 40 s of loss. The test fails
// on any EXIT, even one that reports its losses, on nodes that never connect, and unless every message arrives
// exactly once and in order. settings_test.go lists the topologies and faults. Each runs with and without
// encryption, and with and without link-local IPv6 addresses.
//
// TestACrashIsDetectedWithinAboutASecond checks that this tolerance does not delay the EXIT of a dead peer.
//
// TestPacketLoss, in internal/suite/soak, runs the layers and a model of C Zyre on the same network.
package lossy
