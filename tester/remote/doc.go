// Package remote is part of tester: it runs a test plan on several hosts. Each host runs an agent,
// which is an ordinary mesh node. A controller, [Run], discovers the agents, instructs them to
// start the nodes under test and inject the plan's faults, collects their records, and produces one
// report.
//
// An agent does only what a plan can specify: start nodes of this library with the applications of
// package actor, and stop, kill, suspend or pause them. It runs no other program, and does not read
// or write files. It accepts any controller that knows its team and token. Messages are signed with
// the token, but not encrypted. Use agents only on trusted networks, because a controller can put
// load on the network and the agent's host, with up to MaxNodes nodes. Without a token of at least
// MinToken bytes, an agent serves loopback only.
//
// Of an agent's nodes, up to 200 can be killed or suspended. A controller cannot make an agent dial
// an arbitrary address.
//
// # Messages
//
// Each message is a whisper of three frames: a JSON header (see envelope), a body, and an
// HMAC-SHA256. The HMAC covers the first two frames, the sender, the receiver, and a number that
// prevents replays.
//
//	controller            agent
//	claim           →                 one run at a time
//	                ←     answer
//	ask N           →                 an actor.Ask, or kill, suspend, wake
//	                ←     answer N
//	                ←     records     as they come
//	release         →                 all nodes leave
//	                ←     answer, after the last records
//
// If the controller leaves the mesh, the agent stops all nodes. If an agent leaves, the run
// continues without it, and its nodes count as crashed. An agent that has lost its controller waits
// for the next run.
package remote
