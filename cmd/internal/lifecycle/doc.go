// Package lifecycle handles program startup and shutdown: signals, standard output and standard error,
// timeouts, and closing a node and its layers.
//
// It also starts child processes of the running executable, and reports this process's resource usage and
// limits.
package lifecycle
