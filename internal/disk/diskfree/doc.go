// Package diskfree reports the free space of a disk, and how much of it should stay free.
package diskfree
