// Package pipe implements "zyre pipe", which lets a client program in any language control a node
// with JSON-RPC 2.0, one message per line. docs/reference/pipe.md describes the methods.
//
// # Requests
//
// A [Conn] runs one session. A single goroutine reads lines, parses them (jsonrpc.go) and validates
// their parameters (params.go). Each valid request becomes a task. Tasks that act on the same thing,
// such as one map, share a lane, whose goroutine runs them in input order (lanes.go).
// Calls have no lane and run concurrently. The methods are in messaging.go, call.go, serve.go,
// maps.go, topics.go, post.go, inbox.go, receive.go and log.go.
//
// # Backpressure
//
// Memory is bounded in both directions. A budget limits the requests in flight, and the session
// stops reading its input while the budget is exhausted (budget.go). All output goes through one
// queue (output.go). When that is full, responses and map changes wait, incoming calls are rejected
// as busy so that another instance can take them, and events wait while the client keeps reading.
// Otherwise they are dropped and counted: peers disconnect a node that receives no events.
//
// # Shutdown
//
// At the end of the input, the session finishes the pending requests, sends the letters that it can,
// stops receiving, closes its box and its maps, and flushes its log records.
// The caller then closes the node, and finally the Conn.
package pipe
