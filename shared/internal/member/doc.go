// Package member implements how a member of a shared map synchronizes with other members and persists
// to its file. It builds on package internal/shared/engine, which implements the merge rules.
//
// A Machine uses no clocks, sockets, goroutines or locks. After each input, its driver calls Effects
// and performs the result. The driver also calls Effects at the time that Next returns. The scripts in
// testdata demonstrate each rule.
//
// # Scheduling
//
// docs/protocols/maps.md specifies the messages. A Machine schedules its sync calls as follows:
//
//   - It syncs with one member at a time. If that member is silent for 2 s plus four round trips,
//     it also asks the next one. A sync times out after 10 minutes without progress.
//   - Each response from a leaf allows one more concurrent sync with a leaf, up to 64.
//   - With access rules, it syncs with keepers before writers, with a random one of each every
//     minute, and again when a member's permissions change. It never syncs with a peer that may not
//     write any key.
//   - Every response includes the responder's bound entries. If the rules reject one of them, that
//     member is excluded from random syncs for an hour.
//   - If a response was based on different rules, the sync is retried with exponential backoff from
//     250 ms to a minute.
//
// # Large values
//
// A writer waits up to 5 s for a new member to announce that it supports put. It shouts large
// values instead if put has reached 400 Mbit/s to every member within the last second. A queued
// entry that has not started sending is replaced by a newer entry for the same key, if both are
// bound or both are not.
package member
