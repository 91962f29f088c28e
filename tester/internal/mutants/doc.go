// Package mutants is part of tester: it runs mutation tests of the simulator in package tester. It
// deliberately breaks the engine, one RFC 36 clause or one guarantee at a time, and runs
// simulations until a checker reports a violation. A simulator that lacked the right faults or
// rules would accept any engine.
//
// A mutant is an edit to one function of package node. The tests apply it with go build -overlay,
// so the engine needs no test hooks. All mutants run the same seeds, which the unmodified engine
// must pass.
//
//	go test -tags long ./tester/internal/mutants                  checks that every edit applies
//	go test -tags long ./tester/internal/mutants -all             runs every mutant, which takes minutes
//	go test -tags long ./tester/internal/mutants -all -v          also prints what caught each one
package mutants
