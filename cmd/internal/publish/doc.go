// Package publish implements "zyre publish". It collects files, publishes them to the mesh or to
// one peer, and decides when all receivers have them or never will.
package publish
