// Package mutants is part of tester: it tests the simulator of package tester. It breaks the engine
// on purpose, one clause of RFC 36 or one promise at a time, and plays worlds until a checker
// complains. A simulator without the right faults or rules would accept every engine.
//
// A mutant is an edit of one function of package node. The tests build it with go build
// -overlay, so the engine knows nothing of it. All mutants play the same seeds, which the
// unchanged engine must survive.
//
//	go test ./tester/mutants                  applies all edits, and plays some mutants
//	go test ./tester/mutants -all             plays every mutant, in minutes
//	go test ./tester/mutants -all -rewrite    also writes the tables in README.md
package mutants
