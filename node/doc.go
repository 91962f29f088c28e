// Package node is part of zyre: it is the ZRE peering engine, a state machine without sockets,
// clock, goroutines or locks. Zyre's worst bugs depend on ordering, such as crossing HELLOs, a reused
// port or a frozen peer, and are hard to reproduce with sockets. Here, each is a short script in
// testdata, and a simulator runs the production code.
//
// A driver reports inputs with Step (a beacon heard, messages read, a link up or lost, a deadline
// reached) and passes on the application's commands with Do (join, leave, whisper, shout, connect,
// stop). Both return Effects for the driver to perform: dial, send, deliver to the application,
// close. Next returns the time of the next Tick. Package zyre is the production driver, and package
// tester is the simulator's. The example is a third one, which needs no sockets.
//
// A link is one connection. A peer's mailbox is the link on which this node sends to it, and the
// inbox is the port on which this node accepts links. A peer has entered once it is connected in
// both directions and the Enter event has been reported. A preamble is a request that a go-zyre node
// sends to an inbox before the handshake, to use the connection for something else, such as relaying.
//
// To read the code, start with session.go, which describes the states of a session (dialing, open,
// resuming and closed), and leads to the file for each transition.
//
// Engine routes the inputs, keeps the peer table, and runs the sessions. The other rules are in state
// machines that cannot reach Engine, which acts on their results. They keep their own tables, and
// the introducer also keeps a few flags in each peer:
//
//	state machine      file             Engine's side   decides
//	elections          election.go      group.go        the leader of each group
//	introducer         relay.go         introduce.go    whom a relay introduces to whom
//	introductionIndex  introduction.go  introduce.go    which relays lead to a peer
//	staticTable        static.go        static_dial.go  which configured endpoints to dial
//	hintLoad           hint_load.go     hints.go        how many unconfirmed peers to keep and dial
//	leafState          leaf.go          leaf_dial.go    how many leaves there are, and when a leaf dials
//
// Sessions are not a separate state machine, because any send can end one, which affects every table.
// A rule about only one peer, mailbox or link is a method of that type. A peer's protocol violation
// produces an effect, never an error or a panic.
//
// Append, AppendAll and Stream are faster forms of Do and Step for streams of messages. They
// handle only the common case, and otherwise do nothing.
//
// A driver has to follow these rules:
//
//   - Make one call at a time. Nothing here is safe for concurrent use.
//   - The argument now must never decrease.
//   - Perform the effects in the order of their fields: Dials, Callbacks, Sends, Events, Closes,
//     Moves, Stalls, Beacons, RequestsBeacons, PingedLinks, Lapses, Notes. So HELLO follows its dial,
//     and a link is closed after its last message. Then call Effects.Reset. The smallest driver performs
//     only Dials, Sends, Events and Closes.
//   - Answer each Dial with Up or Lost, and each Send with Wrote. The engine tracks the size of the
//     send queues from these reports.
//   - Queue all Sends of one link in the order in which they were returned, over all calls. The
//     engine assigns sequence numbers and never skips one.
//   - Never use a link number twice. The engine numbers the links that it dials (odd), and the
//     driver those that it accepts (even), in increasing order. So a late event on an old link
//     cannot affect a new one, and the engine can tell which of two links is newer.
//
// The same configuration and inputs give the same effects, byte for byte: time is an argument,
// randomness comes from Config.Seed, and no result depends on the order of a map.
//
// The sources are RFC 36 (ZRE), RFC 20 where that is silent, and the observed behavior of the C,
// Python, JavaScript and Go implementations. docs/protocols/zre.md lists the function that
// implements each SHALL.
//
// # Slow links
//
// On a slow link, a PING cannot show that a peer is alive, because it waits behind the data in queues
// that the sender cannot see. TCP's counters cannot either: they differ between systems, stop at a
// proxy, and do not exist in a userspace tunnel. The receiver sees every byte arrive, so it reports
// progress (progress.go), with an unsolicited acknowledgment or, to other implementations, with a PING
// every 2 s. While either direction makes progress, an unanswered PING causes no reconnect. Timeouts
// allow at least three round trips for a response, and seven for a new connection.
//
// A peer exits with the reason "expired" if a message has started to arrive, but less than 1 KiB
// more arrives within zyre.Config.Expired. The same happens after about that time if two nodes keep
// reconnecting, but no message gets through.
//
// Third-party implementations count only complete messages as activity, so they disconnect a sender
// whose message takes longer than their timeout to arrive. The sender finds out from the EXIT event or
// from Close.
//
// # Slow peers
//
// C Zyre drops messages when a peer's queue is full, and that peer then ends the session because of the
// sequence gap. This engine applies backpressure instead, and disconnects a peer only if it stops making
// progress. An unlimited queue would let one frozen process exhaust the sender's memory, and a queue for
// each group would lose the order between whispers and shouts. See backpressure.go for slow applications,
// credit.go for the layers that must not wait behind them, and answers.go for those that answer each other.
package node
