// Package meshtest sets up meshes for the tests of layers and commands: hosts with services, and the
// member directories of a roster.
package meshtest
