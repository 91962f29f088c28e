// Package closing tests that every public type with a Close method can be closed at any moment.
// It contains only tests.
//
// The tests call each method before, during and after Close, with a canceled context, and from
// handlers. make race repeats them under the race detector. Further tests cover what else all layers
// have in common: where they log, and that they refuse calls from a callback of their node.
package closing
