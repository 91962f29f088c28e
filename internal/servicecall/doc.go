// Package servicecall defines what the pure service engine shares with other packages without adding it
// to its public API: how the protocol represents a call that the roster's rules deny, and the record of
// each incoming call.
package servicecall
