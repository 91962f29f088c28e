// Package engine is part of service: it implements the service protocol as a state machine. It has
// no clock, socket, goroutine or lock, and is deterministic. Package service drives it.
//
// A program that offers a service joins the group "@service". A call and its answers
// are whispers between the caller and one member of that group:
//
//	caller    CALL id name; request      run this
//	          MORE id number             that many more bytes of answer
//	          STOP id                    the answer is no longer wanted
//	instance  PART id; piece             a piece, more follows
//	          DONE id; piece             the last piece
//	          FAIL id code; text         over; the call may have had effects
//	          BUSY id                    not begun, and never will be
//
// The driver reports to the engine which peers join, leave and exit, and passes it their messages.
// Immediate actions are returned in Effects. Messages that belong to a call or to an answer are
// pulled by the goroutine that owns it, with Call.Next and Answer.Next, so that nothing accumulates
// behind a peer that does not read.
package engine
