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
// rejected, and passes results to an [Observer], which runReport implements. placement.go chooses
// the worker for a job, and retry.go decides what happens after a failure.
//
// # The worker
//
// Any instance of the service can run jobs, as plain calls. A [Worker], which implements "zyre
// serve", advertises more in its $ping metadata: it states how many jobs it runs concurrently,
// returns standard error and the exit code, and can run jobs in a copy of the caller's directory
// (hosted_run.go), between a setup and a teardown (hosted_setup.go). Package tree makes that copy, and
// manages the disk space. hosted_call.go runs plain calls, and hosted_shutdown.go decides whether
// a shutdown has left a job in doubt.
//
// # Returned files
//
// Jobs can return the files that they produce, such as coverage data (returned_*.go).
//
// On the worker, a returnCollector finds the matching files that a job has written, and sends them as
// chunks of its response. On the caller, a returnDownload validates those chunks, and writes the files
// into the job's subdirectory of a returnDir.
//
// # Reports
//
// A runReport prints each job as text or JSON (report_print.go, report_live.go), draws a progress bar
// (report_bar.go), and writes JUnit XML (report_junit.go) and a job log (report_joblog.go). The job log
// is also what lets a later run resume.
//
// Call openReport, Begin, Run with the runReport as its observer, End, and Close, in that order.
//
// # Commands
//
// The files cmd_*.go define the flags, help and output of "zyre serve", "zyre call" and "zyre services".
// A single call (call_*.go) checks permissions, waits until a suitable instance of the service has been
// discovered, and collects answers. catalog.go lists the services in a mesh, with the call statistics
// that each instance reports.
package farm
