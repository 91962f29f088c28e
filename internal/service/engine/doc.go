// Package engine is part of service: it implements the service protocol as a state machine. It has
// no clock, socket, goroutine or lock, and is deterministic. Package service drives it.
//
// A program that offers a service joins the group "@service". A call and its answers
// are whispers between the caller and one member of that group:
//
//	caller    CALL id name; request      start a call
//	          MORE id number             grant credit for that many more response bytes
//	          STOP id                    cancel the call
//	instance  PART id; piece             part of the response; more follows
//	          DONE id; piece             the last part of the response
//	          FAIL id code; text         the call failed, and may have had side effects
//	          BUSY id                    the call was rejected without running
//
// The driver reports to the engine which peers join, leave and exit, and passes it their messages.
// Immediate actions are returned in Effects. Messages that belong to a call or to an answer are
// pulled by the goroutine that owns it, with [Engine.Pull] and [Answer.Next], so that nothing
// accumulates behind a peer that does not read.
package engine
