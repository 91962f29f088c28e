// Package servicecall defines how the service protocol represents a call that the roster's rules deny.
// Unlike package servicerules, it is pure.
//
// Package served defines the record that the service engine produces for each incoming call. It is
// internal so that the record does not become part of the engine's public API.
package servicecall
