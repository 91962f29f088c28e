// Package lookup finds peers, group members and services by what a user typed, and waits for them
// while discovery is still in progress.
package lookup
