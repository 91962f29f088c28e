// Package bench implements the workloads of "zyre bench". Each one prints its results as lines of
// the form "name value unit". Workloads that need several processes start the running executable
// with a "bench" subcommand.
//
// The files cmd*.go define the flags and help.
package bench
