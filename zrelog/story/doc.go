// Package story is part of zrelog: it interprets the log of a mesh. It tells whether everything is
// all right, the state of each node, and what happened, with one row for each fact. If one of 40
// nodes goes missing, the log has 80 lines about it, and a Story has one row.
//
// A Story gets changes in the order of time, and has no clock. The live page and zyre log
// query --fold use it.
package story
