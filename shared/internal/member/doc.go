// Package member implements how a member of a shared map synchronizes with other members and persists
// to its file. It builds on package shared/engine, which implements the merge rules.
//
// A Machine uses no clocks, sockets, goroutines or locks. After each input, its driver calls Effects
// and performs the result. The driver also calls Effects at the time that Next returns. The scripts in
// testdata demonstrate each rule.
package member
