// Package hosttest writes files in tests, and waits for files that the code under test writes.
//
// Package heap measures the allocations of a call, for tests.
//
// Package proctest runs processes for tests, reads their output, and kills them.
//
// Package testport finds ports for tests that need a port number before they listen.
//
// Package fakedns provides a DNS server for tests.
package hosttest
