// Package meshtest contains test helpers for services and the layers built on them.
//
// Package rostertest creates the member directories of a mesh with a roster, for tests.
package meshtest
