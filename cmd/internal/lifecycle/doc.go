// Package lifecycle handles program startup and shutdown: signals, timeouts, and closing a node and
// its layers.
package lifecycle
