// Package lifecycle handles the start and end of a program: signals, timeouts, and closing a node and
// its layers.
package lifecycle
