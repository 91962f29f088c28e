package bridge

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge/engine"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/zyre"
)

// Headers of NATS messages.
const (
	headHeader   = "zyre-head"
	peerHeader   = "zyre-peer"
	nameHeader   = "zyre-name"
	framesHeader = "zyre-frames"
	agoHeader    = "zyre-ago"
	haveHeader   = "zyre-have"
)

const (
	groupPrefix = "@bridge/"
	busyGroup   = "@bridges/busy" // has the bridges that understand busyMessage
	busyMessage = engine.Magic + " BUSY\n\n"
	maxBatch    = 256
)

func bridgeGroup(site string) string { return groupPrefix + engine.Encode(site) }

func (b *Bridge) subject(parts ...string) string {
	return "zyre." + engine.Encode(b.cfg.Cluster) + "." + strings.Join(parts, ".")
}

// Author is the origin of a shout that came by a bridge.
type Author struct {
	Site string
	Peer zyre.ID // zero if the author is no node
	Name string
}

// Origin tells where a shout comes from. It returns false if it was said in this mesh. The
// last frame of a shout that came by a bridge is its mark, and not content.
func Origin(ev zyre.Event) (Author, bool) {
	s, ok := engine.ParseMark(ev.Group, ev.Frames)
	if !ok || ev.Kind != zyre.Shout {
		return Author{}, false
	}
	return Author{s.Site, s.Peer, s.Name}, true
}

func (b *Bridge) readMesh() {
	buf := make([]zyre.Event, maxBatch)
	for {
		b.pace()
		n, err := b.node.RecvBatch(b.ctx, buf)
		if err != nil {
			return
		}
		b.do(func(now mono.Time) {
			for i := range buf[:n] {
				b.event(now, &buf[i])
			}
		})
		clear(buf[:n])
	}
}

// pace waits while too many shouts of this site are on their way to the server and back. A
// flood then waits at its author, and not where messages are dropped.
func (b *Bridge) pace() {
	b.toServer.room()
	b.mu.Lock()
	defer b.mu.Unlock()
	for b.ctx.Err() == nil && b.engine.Congested(now()) {
		b.moved.Wait()
	}
}

func (b *Bridge) event(now mono.Time, ev *zyre.Event) {
	switch ev.Kind {
	case zyre.Join, zyre.Leave:
		b.member(now, ev.Peer, ev.Group, ev.Kind == zyre.Join)
	case zyre.Exit:
		b.engine.Member(now, ev.Peer, b.cfg.Site, false)
		b.engine.Member(now, ev.Peer, "", false)
	case zyre.Shout:
		if ev.Group == busyGroup {
			b.engine.Busy(now, ev.Peer)
			b.uplink.heardBusy(now)
			return
		}
		if b.closing {
			if _, crossed := Origin(*ev); !crossed {
				return
			}
		}
		s := engine.Shout{Group: ev.Group, Peer: ev.Peer, Name: ev.Name, Frames: ev.Frames}
		size := headerSpace
		for _, f := range ev.Frames {
			size += len(f) + 8
		}
		if most := b.maxPayload.Load(); most > 0 && int64(size) > most {
			b.log.Error("a shout is too large for the NATS server and does not leave this site", "group", ev.Group, "peer", ev.Peer, "bytes", size-headerSpace, "most", most-headerSpace)
			return
		}
		b.engine.Heard(now, s)
	}
}

func (b *Bridge) member(now mono.Time, id zyre.ID, group string, joined bool) {
	word, ok := strings.CutPrefix(group, groupPrefix)
	site, valid := engine.Decode(word)
	if !ok || !valid {
		return
	}
	if site != b.cfg.Site && joined {
		b.log.Error("this mesh has bridges of two sites, and none acts: give them the same name", "site", b.cfg.Site, "other", site, "peer", id)
	}
	b.engine.Member(now, id, site, joined)
}

func (b *Bridge) readServer() {
	for {
		b.toMesh.room()
		select {
		case <-b.ctx.Done():
			return
		case m := <-b.fromServer:
			b.do(func(now mono.Time) {
				b.received(now, m)
				for range min(len(b.fromServer), maxBatch) {
					b.received(now, <-b.fromServer)
				}
			})
		}
	}
}

func (b *Bridge) received(now mono.Time, m *nats.Msg) {
	words := strings.Split(strings.TrimPrefix(m.Subject, b.subject("")), ".")
	var err error
	switch {
	case m.Subject == "": // from pingLoop
		b.engine.Confirmed(now, mono.Time(binary.BigEndian.Uint64(m.Data)))
	case words[0] == "ask" && len(words) == 2:
		site, ok := engine.Decode(words[1])
		ago, err := strconv.Atoi(m.Header.Get(agoHeader))
		if !ok || err != nil {
			return
		}
		have := map[string]uint64{}
		for _, word := range strings.Fields(m.Header.Get(haveHeader)) {
			at := strings.LastIndexByte(word, '-')
			if n, err := strconv.ParseUint(word[at+1:], 10, 64); err == nil && at > 0 {
				have[word[:at]] = n
			}
		}
		b.engine.Asked(now, site, engine.Ask{Ago: time.Duration(ago) * time.Millisecond, Have: have})
	case words[0] == "shout" && len(words) == 3, words[0] == "again" && len(words) == 4:
		var s engine.Shout
		if s, err = parseShout(m, words[len(words)-2], words[len(words)-1]); err == nil {
			b.engine.Received(now, s, words[0] == "again")
		}
	}
	if err != nil {
		b.log.Warn("a message of the NATS server is dropped", "subject", m.Subject, "err", err)
	}
}

func parseShout(m *nats.Msg, site, group string) (s engine.Shout, err error) {
	var ok [3]bool
	s.Site, ok[0] = engine.Decode(site)
	s.Group, ok[1] = engine.Decode(group)
	s.Name, ok[2] = engine.Decode(m.Header.Get(nameHeader))
	if head := m.Header.Get(headHeader); head == "" {
		ok[2] = true
	} else if id, isShout := strings.CutPrefix(head, "SHOUT "); !isShout {
		return s, fmt.Errorf("header %s: %q is not a shout", headHeader, head)
	} else if s.Run, s.Number, isShout = engine.ParseID(id); !isShout {
		return s, fmt.Errorf("header %s: %q has no number", headHeader, head)
	}
	if ok != [3]bool{true, true, true} {
		return s, errors.New("a name is encoded incorrectly")
	}
	s.Peer, _ = zyre.ParseID(m.Header.Get(peerHeader))
	rest := m.Data
	for _, word := range strings.Fields(m.Header.Get(framesHeader)) {
		n, err := strconv.Atoi(word)
		if err != nil || n < 0 || n > len(rest) {
			return s, fmt.Errorf("header %s does not match the payload", framesHeader)
		}
		s.Frames, rest = append(s.Frames, rest[:n:n]), rest[n:]
	}
	if s.Frames == nil {
		s.Frames, rest = [][]byte{rest}, nil
	}
	if len(rest) > 0 {
		return s, fmt.Errorf("header %s does not match the payload", framesHeader)
	}
	return s, nil
}

func shoutMsg(subject string, s *engine.Shout) *nats.Msg {
	m := nats.NewMsg(subject)
	m.Header[headHeader] = []string{"SHOUT " + s.ID()}
	m.Header[peerHeader] = []string{s.Peer.String()}
	m.Header[nameHeader] = []string{engine.Encode(s.Name)}
	if len(s.Frames) == 1 {
		m.Data = s.Frames[0]
		return m
	}
	var sizes []string
	for _, f := range s.Frames {
		sizes = append(sizes, strconv.Itoa(len(f)))
		m.Data = append(m.Data, f...)
	}
	m.Header[framesHeader] = []string{strings.Join(sizes, " ")}
	return m
}

// queueEffects queues the effects of the engine. The caller must hold mu, so that
// everything stays in order.
func (b *Bridge) queueEffects(fx engine.Effects) {
	if fx.Subscribe {
		b.toServer.put(0, b.subscribe)
	}
	if fx.Leave {
		b.toMesh.put(0, func() { b.report("leave the bridges", b.node.Leave(bridgeGroup(b.cfg.Site))) })
	}
	if fx.Ask != nil {
		m := nats.NewMsg(b.subject("ask", engine.Encode(b.cfg.Site)))
		m.Header.Set(agoHeader, strconv.FormatInt(fx.Ask.Ago.Milliseconds(), 10))
		var have []string
		for run, n := range fx.Ask.Have {
			have = append(have, run+"-"+strconv.FormatUint(n, 10))
		}
		m.Header.Set(haveHeader, strings.Join(have, " "))
		b.toServer.put(0, func() { b.publish(m) })
	}
	if fx.Join {
		b.toMesh.put(0, func() { b.report("join the bridges", b.node.Join(bridgeGroup(b.cfg.Site))) })
	}
	site := engine.Encode(b.cfg.Site)
	for i := range fx.Publish {
		m := shoutMsg(b.subject("shout", site, engine.Encode(fx.Publish[i].Group)), &fx.Publish[i])
		b.toServer.put(len(m.Data), func() { b.publish(m) })
	}
	for i := range fx.Again {
		a := &fx.Again[i]
		m := shoutMsg(b.subject("again", engine.Encode(a.To), site, engine.Encode(a.Group)), &a.Shout)
		b.toServer.put(len(m.Data), func() { b.publish(m) })
	}
	for i := range fx.Deliver {
		s := &fx.Deliver[i]
		frames := append(s.Frames[:len(s.Frames):len(s.Frames)], s.Mark())
		b.toMesh.put(len(frames[0]), func() { b.report("shout", b.node.Shout(b.ctx, s.Group, frames...)) })
	}
	if fx.Busy {
		b.toMesh.put(0, func() { _, _ = b.node.TryShout(busyGroup, []byte(busyMessage)) }) // the next one follows soon
	}
	if fx.Ping {
		select {
		case b.uplink.wake <- struct{}{}:
		default:
		}
	}
}

func (b *Bridge) subscribe() {
	site := engine.Encode(b.cfg.Site)
	subjects := []string{b.subject("ask", "*")}
	for _, g := range b.cfg.Groups {
		subjects = append(subjects, b.subject("shout", "*", engine.Encode(g)), b.subject("again", site, "*", engine.Encode(g)))
	}
	for _, s := range subjects {
		_, err := b.nc.ChanSubscribe(s, b.fromServer)
		b.report("subscribe", err)
	}
}

// publish sends a message. What a broken link loses is held by the engine, and sent again.
func (b *Bridge) publish(m *nats.Msg) {
	if err := b.send(m); err != nil && b.nc.IsConnected() {
		b.report("publish", err)
	}
}

func (b *Bridge) report(what string, err error) {
	if err != nil && b.ctx.Err() == nil {
		b.log.Error("the bridge cannot "+what, "site", b.cfg.Site, "err", err)
	}
}

func (b *Bridge) tick() {
	t := time.NewTicker(engine.TickTime)
	defer t.Stop()
	for {
		select {
		case <-b.ctx.Done():
			return
		case <-t.C:
			b.do(func(now mono.Time) {
				b.engine.Tick(now)
				if carrying, loaded := b.uplink.check(now); carrying {
					b.engine.Carrying(now, loaded)
				}
			})
		}
	}
}
