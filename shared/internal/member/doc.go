// Package member has the rules by which a member of a shared map deals with other members and
// with its file. The rules of the content are in package shared/engine, on which it builds.
//
// A Machine has no clock, socket, goroutine or lock. Its driver gives it an input, calls
// Effects, and performs the result. It also calls Effects at the time that Next returns.
// The scripts in testdata show each rule.
package member
