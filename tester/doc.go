// Package tester is part of the tests of go-zyre: it is a deterministic simulator of a mesh. It
// runs real engines of package node, each with an application that sends messages, in a network
// with injected faults. A simulation runs on one goroutine, in virtual time, and is determined
// entirely by its seed.
//
// Draw generates a Scenario from a seed: the nodes and their configuration, the network, and a
// schedule of faults. Play runs it and returns the first violation. A scenario always runs the same
// way, so its seed reproduces a failure, and Shrink minimizes it until it is small enough to read.
//
// A run has two phases. During the faults, it checks safety: messages arrive once and in order,
// none is lost without an EXIT that reports it (package check), and every link follows the
// protocol. After the faults, it checks liveness: all nodes must reconnect within a deadline, and
// stay connected.
//
// The package reads no clock, starts no goroutine and does no I/O.
package tester
