// Package story is part of zrelog: it interprets a mesh's log. It derives the overall health of the
// mesh, the state of each node, and a timeline in which related records are merged. For example,
// when one of 40 nodes goes offline, the log has 80 records about it, and a Story has one row.
//
// A Story is fed changes in chronological order, and does not read the clock. The live page and
// "zyre log query --fold" use it.
package story
