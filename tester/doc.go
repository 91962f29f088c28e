// Package tester is part of the tests of go-zyre: it simulates a mesh. It has real engines of
// package node, each with an application that talks, in a network where everything goes wrong that
// goes wrong in networks. It runs on one goroutine, in virtual time, and one seed decides
// everything.
//
// Draw makes a Scenario from a seed: the nodes and their configuration, the network, and
// the faults with their times. Play runs it and returns what was violated. The same
// scenario always runs the same way, so its seed repeats a failure, and Shrink makes the
// scenario small enough to read.
//
// A run has two parts. While there are faults, it checks safety: messages arrive in order
// and once, nothing is lost without an EXIT that reports it (package check), and every
// link follows the protocol (checker). When the faults have ended, all nodes must be
// together again within a given time, and stay so.
//
// The package reads no clock, starts no goroutine and does no I/O.
package tester
