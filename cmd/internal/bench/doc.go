// Package bench implements the workloads of "zyre bench". Each one prints its results as lines of
// the form "name value unit". Workloads that need several processes start the running executable
// with a "bench" subcommand.
//
// Package benchcmd defines the command "bench". The workloads are in package bench.
package bench
