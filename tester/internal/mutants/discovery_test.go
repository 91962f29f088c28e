//go:build long

package mutants

// discovery breaks RFC 36, "Node Discovery and Presence".
var discovery = []mutant{
	{
		"beacons-rare", "beacons are broadcast at regular intervals", "Engine.tickBeacons",
		`gap := interval(now)`, `gap := 3 * interval(now)`,
	}, {
		"beacons-crowded", "beacons are broadcast at regular intervals", "beaconClock.advance",
		`next = next.Min(max(now, sent.Add(gap)))`, `next = now`,
	}, {
		"port-zero-is-a-port", "a valid beacon has a nonzero port", "Engine.heard",
		`case b.Port == 0:
		if p != nil && !doubts(now, p, in) {`, `case b.Port == 0 && p != nil:
		if !doubts(now, p, in) {`,
	}, {
		"own-beacon", "a node ignores its own beacons", "Engine.heard",
		`case b.ID == cfg.ID:
		own(now, addr, fx)
		return`, ``,
	}, {
		"beacon-ignored", "a beacon from an unknown node adds a peer", "Engine.heard",
		`case !doubts(now, in, addr):`, `case false:`,
	}, {
		"leaving-ignored", "a beacon with port 0 disconnects its sender", "Engine.leavingBeacon",
		`deadline = deadline.Min(until(now, cfg))`, ``,
	}, {
		"leaving-late", "a beacon with port 0 disconnects its sender", "peer.leaveDeadline",
		`scaledTimeout(grace, 2)`, `scaledTimeout(20*grace, 2)`,
	}, {
		"never-dead", "a silent peer expires on time", "Engine.tickSilence",
		`heard = now
		…
		removePeer(now, p, ReasonExpired, fx)
		return`, `heard = now
		…
		heard = now`,
	}, {
		"dead-too-soon", "a silent peer expires on time", "Engine.tickSilence",
		`if now >= expiresAt(timing()) {`, `if now >= expiresAt(timing()).Add(-e.cfg.Expired/2) {`,
	}, {
		"beacons-are-life", "only messages count as a sign of life, not beacons", "Engine.heardKnownAddr",
		`silent := now.Sub(heard) >`, `heard = now
		silent := now.Sub(heard) >`,
	},
}

// interconnection breaks RFC 36, "Interconnection Model".
var interconnection = []mutant{
	{
		"wrong-port", "beacons carry the port of the ROUTER", "Engine.tickBeacons",
		`Beacon{Port: cfg.Port}`, `Beacon{Port: cfg.Port + 1}`,
	}, {
		"router-answers", "the ROUTER never sends", "Engine.read",
		`links[in.Link]
		…
		receive(now, p, m, fx)`, `links[in.Link]
		…
		receive(now, p, m, fx)
		fx.Sends = append(fx.Sends, Send{Link: in.Link, Seq: m.Seq, Msg: m})`,
	}, {
		"dials-elsewhere", "a new peer gets a DEALER connected to its port", "peer.beaconEndpoints",
		`eps = append(eps, endpoint(addr))`, `eps = append(eps, endpoint(addr))
		eps[len(eps)-1].Port++`,
	}, {
		"anothers-dealer", "each peer's messages use its own DEALER", "Engine.sendContent",
		`p := range members {
		…
		keep(now, m, body, cfg, &ticks, fx)`, `p := range members {
		…
		p := members[0]
		keep(now, m, body, cfg, &ticks, fx)`,
	}, {
		"link-twice", "a DEALER is connected to at most one peer", "Engine.newLink",
		`next += 2`, ``,
	}, {
		"dealer-receives", "nothing is received on a DEALER", "Engine.read",
		`l := links[in.Link]
		if l == nil {`, `l := links[in.Link]
		if l == nil {
			if in.Link.Dialled() {
				fx.Events = append(fx.Events, Event{Kind: Whisper, Frames: in.Msgs[0].Content})
			}`,
	}, {
		"queue-unbounded", "send queues have a high-water mark", "sendQueue.hasRoom",
		`return queued == 0 ||`, `return queued >= 0 ||`,
	}, {
		"stranger-refused", "HELLO from an unknown node adds a peer", "Engine.hello",
		`meaningOf(h, get(id))
		if meaning == outdated {`, `meaningOf(h, get(id))
		if meaning == outdated || get(id) == nil {`,
	},
}
