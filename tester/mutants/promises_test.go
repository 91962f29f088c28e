package mutants

// sessions are about "Beyond RFC 36" in docs/protocols/zre.md.
var sessions = []mutant{
	{
		"second-hello-quiet", "a second HELLO ends the session before it", "Engine.startSession",
		`end(now, p, ReasonReplaced, box, fx)`, ``,
	}, {
		"no-handover", "a DEALER that reconnects continues with the next sequence", "Engine.senderOf",
		`carry(p, l)
		return p`, `return nil`,
	}, {
		"not-evicted", "another node on a known endpoint ends the old peer", "Engine.evict",
		`if id == except ||`, `if id != except ||`,
	}, {
		"refusal-unheard", "a broken connection whose endpoint refuses is EXIT at once", "Engine.lostDial",
		`if … && in.Refused {`, `if false {`,
	}, {
		"reconnects-for-long", "a broken connection is EXIT within a second", "Engine.lostMailbox",
		`now.Add(scaledTimeout(timeout, trips))`, `now.Add(scaledTimeout(5*timeout, trips))`,
	}, {
		"stall-is-silence", "time in which this process did not run is not silence", "Engine.Step",
		`late > slack {`, `late > 1000*slack {`,
	}, {
		"resumes-with-a-gap", "a session resumed on another connection if nothing was lost", "Engine.acceptResume",
		`whole := … && received <= sent`, `whole := received <= sent`,
	}, {
		"resent-twice", "a session resumed on another connection if nothing was lost", "Engine.receive",
		`if resent > 0 {
		resent--`, `if false {`,
	}, {
		"acknowledged-unread", "a session resumed on another connection if nothing was lost", "Engine.handleAck",
		`ack(read)`, `ack(read + 1<<20)`,
	},
}

// elections are about the leaders in that section.
var elections = []mutant{
	{
		"votes-unheard", "one leader a group", "Engine.vote",
		`case id == own:
		add(p)`, `case id == own:`,
	}, {
		"rivals-unmet", "one leader a group", "Engine.reviewElections",
		`announce(now, el, fx)
		review(now, el, fx)`, `review(now, el, fx)`,
	}, {
		"we-lead", "one leader a group, the lowest that stands", "Engine.lowestContender",
		`if contend(el) && (…) {`, `if contend(el) {`,
	}, {
		"strangers-told", "ELECT and LEADER are sent to nodes of this library, and to those that have sent one", "Engine.announceCandidacy",
		`range unmet {
		if same {`, `range unmet {
		if true {`,
	},
}

// promises are about the documentation of package zyre.
var promises = []mutant{
	{
		"pending-dropped", "nothing is lost between ENTER and EXIT", "Engine.emitEnter",
		`for i := range pending {`, `for i := range pending[:len(pending)/2] {`,
	}, {
		"pending-backwards", "first in, first out", "Engine.emitEnter",
		`&pending[i]`, `&pending[len(pending)-1-i]`,
	}, {
		"heard-twice", "no duplicates", "Engine.receive",
		`message(now, p, m, fx)
		return`, `message(now, p, m, fx)
		if m.Kind == zre.KindWhisper && m.Seq%8 == 0 {
			message(now, p, m, fx)
		}
		return`,
	}, {
		"lost-nothing", "EXIT says how many messages may not have arrived", "Engine.endSession",
		`Lost: unacked()`, `Lost: 0`,
	}, {
		"acked-too-much", "EXIT says how many messages may not have arrived", "Engine.pingOK",
		`measured(now.Sub(first))
		ack(sent)`, `measured(now.Sub(first))
		ack(sent + 1<<20)`,
	}, {
		"reconnect-forgets", "EXIT says how many messages may not have arrived", "Engine.reconnect",
		`state = before
		}`, `}`,
	}, {
		"enter-too-soon", "a peer is seen only once it can be sent to", "Engine.enter",
		`|| !helloed || !canSend() || unconfirmed {
		…
		enter(now, p, endpoint(p), fx)`, `|| !helloed {
		…
		enter(now, p, "", fx)`,
	}, {
		"enter-unheard", "a peer is seen only once it can be sent to", "Engine.enter",
		`|| !helloed || !canSend()`, `|| !canSend()`,
	}, {
		"shout-to-some", "a SHOUT goes to all members or to none", "Engine.shout",
		`case c.Partial:`, `case true:`,
	}, {
		"exit-untold", "EXIT is always delivered", "Engine.endSession",
		`if … {
		fx.Events = append(fx.Events, Event{
			Kind: Exit, … Reason: reason,`, `if … && reason != ReasonReplaced {
		fx.Events = append(fx.Events, Event{
			Kind: Exit, … Reason: reason,`,
	}, {
		"leave-not-delivered", "LEAVE is always delivered", "Engine.removeFromGroup",
		`fx.Events = append(fx.Events, Event{Kind: Leave,`, `_ = append(fx.Events, Event{Kind: Leave,`,
	}, {
		"paused-is-silence", "a slow application does not make its peers expire", "Engine.tickSilence",
		`if paused {
		heard = now`, `if paused {`,
	}, {
		"paused-says-nothing", "a peer that is not read hears a PING now and then", "Engine.keepPausedAlive",
		`ping(now, p, fx)
		case`, `case`,
	}, {
		"answers-nobody", "no input can crash a node", "Engine.message",
		`pings++
		if … {`, `pings++
		if true {`,
	}, {
		"goes-without-a-word", "a stopped node is gone everywhere at once", "Engine.sayGoodbye",
		`links[link] != nil`, `links[link] == nil`,
	}, {
		"goes-without-a-beacon", "a stopped node is gone everywhere at once", "Engine.tickStopping",
		`fx.Beacons = append(fx.Beacons, Beacon{}, Beacon{}, Beacon{})`, ``,
	}, {
		"never-dials-again", "after faults end, every pair is connected again", "Engine.recordDial",
		`backoff = min(2*backoff, longest)`, `backoff = 8 * backoff`,
	}, {
		"waits-for-tcp", "after faults end, every pair is connected again", "Engine.migrateTo",
		`case away:`, `case away && false:`,
	},
}
