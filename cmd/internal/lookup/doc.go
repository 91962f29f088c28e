// Package lookup finds peers, group members and services by what a user typed, and waits for them
// while discovery is still in progress.
//
// Package peerwait estimates how long the peers of a node may take to connect, for programs that
// would otherwise exit before a distant peer has connected.
package lookup
