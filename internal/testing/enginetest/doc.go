// Package enginetest runs scripts whose expected output is kept in the script, and orders the events of a
// model in virtual time.
//
// A script is a text file. Lines that start with # are comments, and the first line must be one.
// Any other line without indentation is a command, and the indented lines under it are its expected
// output. -rewrite replaces them with the current output, so that a change of behavior is a
// readable diff.
package enginetest
