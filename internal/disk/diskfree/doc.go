// Package diskfree tells how much room a disk has left.
package diskfree
