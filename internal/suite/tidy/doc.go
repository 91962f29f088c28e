// Package tidy holds this repository to its own style: the length of files and
// functions, who may import whom, what pure packages may touch, what tests may
// not do, and whether the documents point at things that exist.
//
// A rule is a function from a Tree to Findings. Each is tested on small bad
// trees, so that it provably fires, and TestRepository applies all of them to
// the repository. A finding names file, line and what to do about it.
package tidy
