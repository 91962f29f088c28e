// Package farm is a distributed job runner. It spreads the lines of an input over the nodes that
// offer a service, one call per line. docs/protocols/farm.md describes the messages.
//
// # The caller
//
// [Run] implements "zyre call --each". One goroutine, the dispatcher (dispatch.go), owns all
// scheduling state. Three kinds of goroutines report to it over channels:
//
//   - The input reader turns lines into jobs, and reads a limited amount ahead (input.go).
//   - One goroutine per node asks for its capabilities, uploads the source tree (prepare.go), runs the
//     setup command (setup.go), and holds the tree until the teardown has run (held_tree.go).
//   - One goroutine per running job makes the call and classifies its outcome (attempt.go).
//
// The dispatcher polls for nodes that have joined or left (pool.go), requeues jobs that were
// rejected, and passes results to an [Observer], which package report implements. placement.go chooses
// the worker for a job, and retry.go decides what happens after a failure.
//
// # The worker
//
// Any instance of the service can run jobs, as plain calls. A [Worker], which implements "zyre
// serve", advertises more in its $ping metadata: it states how many jobs it runs concurrently,
// returns standard error and the exit code, and can run jobs in a copy of the caller's directory
// (hosted_run.go), between a setup and a teardown (hosted_setup.go). Package tree makes that copy,
// package workspace manages the disk space, and package results returns the files that jobs write.
package farm
