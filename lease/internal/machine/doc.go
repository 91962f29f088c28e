// Package machine contains the two state machines that package lease drives. A [Candidate] serves
// the calls that wait for one lease in a node, and a [Voter] answers requests when their promises
// are on disk. Both build on the rules of promises in the public package lease/engine.
//
// Each input returns one value of effects, and Next is the one deadline. The scripts in testdata
// show the rules. Times come from a clock that keeps running while the host is suspended.
package machine
