//go:build long

package mutants

// commands breaks RFC 36, "ZRE Commands" and "The HELLO Command".
var commands = []mutant{
	{
		"hello-second", "HELLO has sequence 1", "Engine.sendHello",
		`seq = 1`, `seq = 2`,
	}, {
		"sequence-skips", "each message increments the sequence number", "peer.nextSeq",
		`seq++`, `seq += 2`,
	}, {
		"sequence-shared", "each message increments the sequence number", "peer.send",
		`queue(now, m, next(box), fx)`, `m.Seq = max(m.Seq, next(box))
		queue(now, m, m.Seq, fx)`,
	}, {
		"wraps-at-65534", "sequence numbers have 16 bits", "peer.expects",
		`return 0
		}
		return last + 1`, `return 0
		}
		return 0`,
	}, {
		"gap-allowed", "a gap disconnects the peer", "Engine.receive",
		`if m.Seq != want {`, `if m.Seq < want {`,
	}, {
		"repeat-allowed", "a message out of sequence disconnects the peer", "Engine.receive",
		`if m.Seq != want {`, `if m.Seq > want {`,
	}, {
		"hello-not-first", "HELLO is the first command on a connection", "Engine.sendHello",
		`seq = 1
		queue(now, m, seq, fx)`, `queue(now, &zre.Msg{Kind: zre.KindPing}, 1, fx)
		seq = 2
		queue(now, m, seq, fx)`,
	}, {
		"join-before-hello", "HELLO is the first command on a connection", "Engine.broadcast",
		`if box != nil && up {`, `if box != nil {`,
	}, {
		"early-kept", "commands before HELLO are ignored", "Engine.senderOf",
		`case p == nil || !helloed:`, `case p == nil:`,
	}, {
		"early-closes", "commands before HELLO are ignored silently", "Engine.senderOf",
		`case p == nil || !helloed:
		…
		case … > …:
			closeLink(link, …, &ticks, fx)`, `case p == nil || !helloed:
			closeLink(link, "not HELLO", &ticks, fx)
		…
		case … > …:
			closeLink(link, …, &ticks, fx)`,
	}, {
		"hello-any-sequence", "HELLO with a sequence other than 1 is rejected", "inbound.checkHelloOrigin",
		`if m.Seq != 1 {`, `if m.Seq == 0 {`,
	}, {
		"hello-not-dialled", "a node dials the endpoint in a new peer's HELLO", "Engine.dialBack",
		`dial(now, &ticks)
		if waiting() {`, `if waiting() {`,
	}, {
		"hello-stale", "HELLO carries the current groups and status", "helloBuilder.msg",
		`Groups: slices.Clone(groups),
		Name: cfg.Name,`, `Groups: cfg.Groups,
		Name: cfg.Name,`,
	},
}

// messages breaks RFC 36, from "The WHISPER Command" to "The PING-OK Command".
var messages = []mutant{
	{
		"whisper-shouted", "a message to one peer is a WHISPER", "Engine.whisper",
		`Kind: zre.KindWhisper`, `Kind: zre.KindShout`,
	}, {
		"shout-to-half", "a message to a group is sent to each member", "Engine.sendContent",
		`range members {`, `range members[len(members)/2:] {`,
	}, {
		"shout-to-those-who-left", "a message to a group is sent to its members", "Engine.removeFromGroup",
		`remove(group, p)
		left(p, group)`, `left(p, group)`,
	}, {
		"join-untold", "joining a group sends JOIN to all peers", "Engine.join",
		`broadcast(now, fx)
		joined(now, name)`, `joined(now, name)`,
	}, {
		"join-to-half", "joining a group sends JOIN to all peers", "Engine.broadcast",
		`range slices.Clone(peers) {`, `range slices.Clone(peers)[len(peers)/2:] {`,
	}, {
		"join-status-before", "JOIN carries the updated status", "Engine.join",
		`Status: status}`, `Status: status - 1}`,
	}, {
		"leave-untold", "leaving a group sends LEAVE to all peers", "Engine.leave",
		`broadcast(now, fx)
		left(name)`, `left(name)`,
	}, {
		"leave-not-counted", "LEAVE carries the updated status", "joinedGroups.remove",
		`status++`, ``,
	}, {
		"never-pings", "a silent peer is sent PING", "Engine.tickSilence",
		`if needed(now, quiet, timing()) {`, `if needed(now, quiet, timing()) && false {`,
	}, {
		"ping-unanswered", "PING is answered with PING-OK", "Engine.message",
		`pings++
		if … {`, `pings++
		if … && pings%2 == 0 {`,
	}, {
		"goodbye-ignored", "GOODBYE ends the session", "Engine.message",
		`removePeer(now, p, ReasonGoodbye, fx)`, ``,
	},
}
