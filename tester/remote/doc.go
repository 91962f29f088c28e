// Package remote is part of tester: it runs a plan on several machines. Each of them runs an agent,
// which is an ordinary node of a mesh. A controller, Run, finds the agents on the mesh. It makes
// them start the nodes under test and cause the faults of the plan, collects their records, and
// writes one report.
//
// An agent does only what a plan can say: start nodes of this library with the
// applications of package actor, and stop, kill, suspend or pause them. It runs no other
// program, and reads and writes no file. It obeys every controller that knows its team
// and token. Messages are signed with the token, but not encrypted. Use it only on
// networks that you trust, because an agent can be told to load the network and its own
// machine, with up to MaxNodes nodes. Without a token of MinToken bytes, it serves loopback only.
//
// # Messages
//
// All messages are whispers of three frames: a JSON object that says what the message is
// (see envelope), a body, and an HMAC-SHA256 over both, the sender, the receiver, and a
// number that prevents replays.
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
// If the controller leaves the mesh, the agent ends all nodes. If an agent leaves, the
// run continues without it.
package remote
