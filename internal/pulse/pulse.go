// Package pulse lets code that polls share the wake-ups of its node. A ticker of its own would
// wake several threads of an idle process each time.
package pulse

// Of returns a channel that ticks when the *zyre.Node wakes up anyway: about once a second, or
// every two seconds with LowPower. It drops ticks that are not received, and has none after the
// node has ended. The node keeps the channel for its lifetime. Package zyre sets the function.
var Of func(node any) <-chan struct{}
