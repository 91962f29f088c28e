package calls

import (
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/bridge/internal/engine"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/bridge/mark"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// BusyGroup contains the bridges that understand BusyMessage, including disconnected ones.
	BusyGroup = naming.BusyBridges
	// BusyMessage announces that a bridge has shouts in flight to the server.
	BusyMessage = mark.Magic + " BUSY\n\n"
)

// BridgeGroup returns the group of the bridges of a site that have a link.
func BridgeGroup(site string) string { return naming.BridgeGroup + mark.Encode(site) }

// Acting reports whether this bridge handles the shouts of its site.
func (e *Engine) Acting() bool { return e.shouts.Acting() }

// Congested reports whether the driver should take no more shouts from the mesh.
func (e *Engine) Congested(now mono.Time) bool { return e.shouts.Congested(now) }

// Holds reports whether a shout in either direction has yet to be forwarded, or confirmed by the server.
func (e *Engine) Holds() bool { return e.shouts.Holds() }

// Behind records whether the driver has a backlog of shouts from the server.
func (e *Engine) Behind(now mono.Time, behind bool) { e.shouts.Behind(now, behind) }

// Missed records that the driver has lost shouts of the server.
func (e *Engine) Missed(now mono.Time) { e.shouts.Missed(now) }

// Confirmed records that the server has answered a PING of the time sent, and that Receive has had
// all shouts before the answer.
func (e *Engine) Confirmed(now, sent mono.Time) { e.shouts.Confirmed(now, sent) }

// Carrying records that a PING is in flight on a link that seems to work. loaded means that queued
// data is delaying the PING, not just latency.
func (e *Engine) Carrying(now mono.Time, loaded bool) { e.shouts.Carrying(now, loaded) }

// MeshTrip records the longest round trip to another bridge of this mesh.
func (e *Engine) MeshTrip(trip time.Duration) { e.shouts.MeshTrip(trip) }

// Member records that a peer has joined or left a group, in order with its shouts.
func (e *Engine) Member(now mono.Time, peer zre.ID, group string, joined bool) {
	word, isBridge := strings.CutPrefix(group, naming.BridgeGroup)
	site, valid := mark.Decode(word)
	if isBridge && valid {
		e.shouts.Member(now, peer, site, joined)
		e.takeShoutEffects() // keeps the notices in order
	}
}

// Entered records the authenticated key of a peer, in order with its shouts.
func (e *Engine) Entered(now mono.Time, peer zre.ID, key string) { e.shouts.Entered(now, peer, key) }

// Believes reports whether a peer may act as a bridge: see Config.Key.
func (e *Engine) Believes(peer zre.ID) bool { return e.shouts.Believes(peer) }

// HasOtherBridge reports whether the mesh has another bridge, which receives the same shouts.
func (e *Engine) HasOtherBridge() bool {
	for peer := range e.mesh.bridges { // in any order
		if e.Believes(peer) {
			return true
		}
	}
	return false
}

// Gone records that a peer has exited, in order with its shouts.
func (e *Engine) Gone(now mono.Time, peer zre.ID) { e.shouts.Exited(now, peer) }

// Heard handles a shout from the local mesh.
func (e *Engine) Heard(now mono.Time, s engine.Shout) {
	switch {
	case s.Group == BusyGroup:
		e.shouts.Busy(now, s.Peer)
	case e.left:
	case !e.isClosing() && !e.tooLarge(&s), isMarked(&s):
		e.shouts.Heard(now, s)
	case !e.isClosing():
		e.notice(Error, "a shout is too large for the NATS server and was not forwarded",
			"group", s.Group, "peer", s.Peer, "bytes", e.shoutSize(&s), "most", e.maxPayload)
	}
}

func isMarked(s *engine.Shout) bool {
	_, marked := engine.ParseMark(s.Group, s.Frames)
	return marked
}

// Whispered handles a whisper of the mesh, in order with the shouts of its sender.
func (e *Engine) Whispered(now mono.Time, peer zre.ID, data []byte) {
	h, ok, err := parseHandover(data)
	if err != nil {
		e.notice(Warn, "dropped a message from another bridge", "peer", peer, "err", err)
	} else if ok {
		h.Peer = peer
		e.shouts.HandedOver(now, h)
	}
}

// receiveShouts handles a message whose subject has the given kind, followed by rest.
func (e *Engine) receiveShouts(now mono.Time, kind, rest string, m *Message) error {
	if e.left {
		return nil
	}
	if kind == "ask" {
		return e.receiveAsk(now, rest, m)
	}
	again := kind == "again"
	if again {
		_, rest, _ = strings.Cut(rest, ".")
	}
	site, group, _ := strings.Cut(rest, ".")
	s, err := parseShout(site, group, m)
	if err == nil {
		e.shouts.Received(now, s, again)
	}
	return err
}

// receiveAsk handles a request or a report, which share their subject.
func (e *Engine) receiveAsk(now mono.Time, word string, m *Message) error {
	site, err := decodeName("site", word)
	if err != nil {
		return err
	}
	switch verb, _, _ := m.head(); verb {
	case "":
		ask, err := parseAsk(m)
		if err != nil {
			return err
		}
		e.shouts.Asked(now, site, ask)
	case "SENT":
		report, err := parseReport(m)
		if err != nil {
			return err
		}
		e.shouts.Reported(now, site, report)
	}
	return nil
}

// takeShoutEffects adds the effects of the shout engine to those of this engine.
func (e *Engine) takeShoutEffects() {
	fx := e.shouts.Effects()
	if fx.Subscribe {
		e.subscribeShouts()
	}
	if fx.Ask != nil {
		e.fx.Publish = append(e.fx.Publish, e.askMessage(fx.Ask))
	}
	for i := range fx.Publish {
		s := &fx.Publish[i]
		e.fx.Publish = append(e.fx.Publish, shoutMessage(e.prefix+"shout."+e.site+"."+mark.Encode(s.Group), s))
	}
	for i := range fx.Again {
		a := &fx.Again[i]
		e.fx.Publish = append(e.fx.Publish, shoutMessage(e.subject("again", mark.Encode(a.To), e.site, mark.Encode(a.Group)), &a.Shout))
	}
	if fx.Report != nil {
		e.fx.Publish = append(e.fx.Publish, e.reportMessages(fx.Report)...)
	}
	e.fx.Ping = e.fx.Ping || fx.Ping
	e.fx.Leave = e.fx.Leave || fx.Leave
	e.fx.Join = (e.fx.Join && !fx.Leave) || fx.Join
	e.fx.Busy = e.fx.Busy || fx.Busy
	if e.fx.Deliver == nil {
		e.fx.Deliver = fx.Deliver
	} else {
		e.fx.Deliver = append(e.fx.Deliver, fx.Deliver...)
	}
	for _, h := range fx.Handovers {
		e.fx.Whisper = append(e.fx.Whisper, Whisper{h.Peer, handoverMessage(&h)})
	}
	for _, loss := range fx.Losses {
		e.losses.add(loss)
	}
	for _, peer := range fx.Unmet {
		e.notice(Warn, "waiting up to 15 s for another bridge of this site, which is connected to the NATS server but not to this mesh",
			"peer", peer)
	}
	for _, other := range fx.OtherSites {
		e.notice(Error, "the bridges in this mesh use two different site names, so none is active: give them the same site name",
			"other", other.Site, "peer", other.Peer)
	}
	for _, peer := range fx.Unverified {
		e.notice(Warn, "ignoring a peer that claims to be a bridge, but has not reported its key at the NATS server: "+
			"if it is one, give it the same server, cluster and roster", "peer", peer)
	}
}

func (e *Engine) subscribeShouts() {
	subjects := []string{e.subject("ask", "*")}
	for _, group := range unique(e.cfg.Groups) {
		word := mark.Encode(group)
		subjects = append(subjects, e.subject("shout", "*", word), e.subject("again", e.site, "*", word))
	}
	for _, subject := range subjects {
		e.fx.Subscribe = append(e.fx.Subscribe, Subscription{Subject: subject, Shouts: true})
	}
}
