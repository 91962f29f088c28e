// Package machine contains the two state machines that package lease drives. A [Candidate] acquires a
// lease for a node's pending Hold calls, and a [Voter] answers requests once its promises are on
// disk. Both build on the public package lease/internal/engine.
//
// Each input method returns the effects that the driver must perform, and Next returns the next
// deadline. The scripts in testdata show the rules. Times come from a clock that keeps running while
// the host is suspended.
package machine
