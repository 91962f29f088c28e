package node

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// observer checks the effects of every call to an engine for what must hold whatever the
// network does. It learns of links before the engine does.
type observer struct {
	e       *Engine
	links   map[Link]*seenLink
	lastOut Link
	peers   map[zre.ID]*seenPeer
	leaders map[string]zre.ID // according to the events
	stopped bool
}

// seenLink is a link as the driver knows it.
type seenLink struct {
	up, ended bool
	greeted   bool
	seq       uint16
	status    byte
}

// seenPeer is a peer as the application knows it.
type seenPeer struct {
	name   string
	state  State
	groups map[string]bool
}

func observe(e *Engine) *observer {
	return &observer{e: e, links: map[Link]*seenLink{}, peers: map[zre.ID]*seenPeer{}, leaders: map[string]zre.ID{}}
}

// opened records that a link is up or accepted, before the engine learns of it.
func (o *observer) opened(l Link) {
	if o.links[l] == nil {
		o.links[l] = &seenLink{}
	}
	o.links[l].up = true
}

// ended records that a link is lost, before the engine learns of it.
func (o *observer) ended(l Link) { o.links[l].ended = true }

// saw checks the effects of one call, and then the engine.
func (o *observer) saw(fx *Effects) error {
	for i := range fx.Dials {
		d := &fx.Dials[i]
		p := o.e.peers.get(d.Peer)
		mayAwaitReverse := p != nil && p.route().Path != Direct
		leadsNowhere := len(d.Endpoints)+len(d.Relays) == 0 && !mayAwaitReverse
		if !d.Link.Dialled() || d.Link <= o.lastOut || leadsNowhere {
			return fmt.Errorf("%s: not a new link of ours to somewhere", d)
		}
		if d.Key.IsZero() == o.e.cfg.secure() {
			return fmt.Errorf("%s: no key for a secure link, or one for another", d)
		}
		o.lastOut, o.links[d.Link] = d.Link, &seenLink{}
	}
	for i := range fx.Sends {
		if err := o.send(&fx.Sends[i]); err != nil {
			return fmt.Errorf("%s: %w", &fx.Sends[i], err)
		}
	}
	for i := range fx.Events {
		if err := o.event(&fx.Events[i]); err != nil {
			return fmt.Errorf("%s: %w", &fx.Events[i], err)
		}
	}
	for i := range fx.Closes {
		c := &fx.Closes[i]
		l := o.links[c.Link]
		if l == nil || l.ended {
			return fmt.Errorf("%s: no such link is open", c)
		}
		l.ended = true
	}
	if o.e.stopping {
		return nil // a stopped engine is not reused
	}
	if err := o.tables(); err != nil {
		return err
	}
	if err := checkCharges(o.e); err != nil {
		return err
	}
	if err := o.checkPaths(); err != nil {
		return err
	}
	return o.snapshot()
}

// send checks a message: HELLO is first, comes once and has sequence 1, each later message has
// the next number, and the status byte counts our changes of groups.
func (o *observer) send(s *Send) error {
	l := o.links[s.Link]
	switch {
	case l == nil || !l.up || l.ended:
		return fmt.Errorf("the link is not open")
	case !l.greeted && (s.Msg.Kind != zre.KindHello || s.Seq != 1):
		return fmt.Errorf("HELLO with sequence 1 must be first")
	case l.greeted && s.Msg.Kind == zre.KindHello:
		return fmt.Errorf("a second HELLO")
	case l.greeted && s.Seq != l.seq+1 && (l.seq != maxCommonSeq || s.Seq != 0):
		return fmt.Errorf("the last was %d", l.seq)
	}
	switch s.Msg.Kind {
	case zre.KindHello:
		l.greeted, l.status = true, s.Msg.Status
	case zre.KindJoin, zre.KindLeave:
		l.status++
		if s.Msg.Status != l.status {
			return fmt.Errorf("the status must be %d", l.status)
		}
	}
	l.seq = s.Seq
	return nil
}

// event checks that ENTER and EXIT of a peer alternate, and that its other events are between
// them.
func (o *observer) event(ev *Event) error {
	p := o.peers[ev.Peer]
	switch {
	case o.stopped:
		return fmt.Errorf("after STOP")
	case ev.Kind == Stop:
		o.stopped = true
		return nil
	case ev.Kind == Enter && p != nil:
		return fmt.Errorf("it is there already")
	case ev.Kind == Enter:
		o.peers[ev.Peer] = &seenPeer{name: ev.Name, groups: map[string]bool{}}
		return nil
	case ev.Kind == Leader:
		return o.leader(ev)
	case p == nil:
		return fmt.Errorf("it is not there")
	case ev.Kind == Exit:
		delete(o.peers, ev.Peer)
		return o.reason(ev)
	}
	return p.event(ev)
}

func (o *observer) reason(ev *Event) error {
	switch ev.Reason {
	case ReasonGoodbye, ReasonExpired, ReasonRefused, ReasonSequence,
		ReasonOverflow, ReasonReplaced, ReasonProtocol, ReasonClosed, ReasonRevoked:
		if ev.Lost >= 0 {
			return nil
		}
	}
	return fmt.Errorf("what is that")
}

func (p *seenPeer) event(ev *Event) error {
	switch ev.Kind {
	case Join:
		if p.groups[ev.Group] {
			return fmt.Errorf("it is in that group already")
		}
		p.groups[ev.Group] = true
	case Leave:
		if !p.groups[ev.Group] {
			return fmt.Errorf("it is not in that group")
		}
		delete(p.groups, ev.Group)
	case Evasive:
		p.state = StateEvasive
	case Silent:
		if p.state != StateEvasive {
			return fmt.Errorf("not evasive before")
		}
		p.state = StateSilent
	}
	return nil
}

// snapshot checks that the engine's queries agree with its events.
func (o *observer) snapshot() error {
	infos := o.e.Peers()
	if len(infos) != len(o.peers) {
		return fmt.Errorf("%d peers, by the events %d", len(infos), len(o.peers))
	}
	all := map[string]bool{}
	for _, i := range infos {
		p := o.peers[i.ID]
		if p == nil {
			return fmt.Errorf("%s is in the snapshot, not in the events", short(i.ID))
		}
		groups := slices.Sorted(maps.Keys(p.groups))
		if i.Name != p.name || !slices.Equal(groups, i.Groups) {
			return fmt.Errorf("%s: %s in %v, by the events %s in %v", short(i.ID), i.Name, i.Groups, p.name, groups)
		}
		for g := range p.groups {
			all[g] = true
		}
		if i.State != StateReady && i.State != p.state {
			return fmt.Errorf("%s: %s, by the events %s", short(i.ID), i.State, p.state)
		}
	}
	if got, want := o.e.PeerGroups(), slices.Sorted(maps.Keys(all)); !slices.Equal(got, want) {
		return fmt.Errorf("groups %v, by the events %v", got, want)
	}
	for _, el := range o.e.elections.sorted {
		if led, ok := o.e.Leader(el.group); ok && led != o.leaders[el.group] {
			return fmt.Errorf("%s leads %s, by the events %s", short(led), el.group, short(o.leaders[el.group]))
		}
	}
	for g := range all {
		for _, i := range o.e.PeersByGroup(g) {
			if !o.peers[i.ID].groups[g] {
				return fmt.Errorf("%s is a member of %s, by the events not", short(i.ID), g)
			}
		}
	}
	return nil
}

// tables checks that tables are within their limits, and that their entries agree.
func (o *observer) tables() error {
	e := o.e
	if n := len(e.peers.sorted); n > e.cfg.Limits.Peers || n != len(e.peers.byID) {
		return fmt.Errorf("%d peers, %d by ID, limit %d", n, len(e.peers.byID), e.cfg.Limits.Peers)
	}
	for l, d := range e.links.outbound {
		seen := o.links[l]
		owned := d.peer != nil && (d.peer.mailbox == d.mailbox || d.peer.replacement == d.mailbox || d.peer.handoverCandidate() == d.mailbox) || d.static != nil && d.static.mailbox == d.mailbox
		if seen == nil || seen.ended || !owned {
			return fmt.Errorf("%s is kept but not in use", l)
		}
	}
	for l, i := range e.links.inbound {
		if seen := o.links[l]; seen == nil || seen.ended || i.link != l {
			return fmt.Errorf("%s is kept, and it has ended", l)
		}
	}
	for _, p := range e.peers.sorted {
		if at := e.deadline(p); !e.stopping && (p.deadlines.nextCheck > at || p.deadlines.nextCheck > longAgo && !p.isIdle()) {
			return fmt.Errorf("%s is due at %s, and not before %s", short(p.id), at, p.deadlines.nextCheck)
		}
		for _, addr := range placesOf(p) {
			if id, taken := e.ports[addr.Port()]; addr.IsValid() && p.mayBeAt(addr) && (!taken || id != p.id && !id.IsZero()) {
				return fmt.Errorf("%s is at %s, and its port is said to be another's", short(p.id), addr)
			}
		}
		if err := o.peer(p); err != nil {
			return fmt.Errorf("%s: %w", short(p.id), err)
		}
	}
	for _, el := range e.elections.sorted {
		if err := o.election(el); err != nil {
			return fmt.Errorf("election in %s: %w", el.group, err)
		}
	}
	return nil
}

// placesOf returns the addresses where p may be.
func placesOf(p *peer) (at []netip.AddrPort) {
	for _, c := range p.addrs.beacons {
		at = append(at, c.addr)
	}
	for _, b := range []*mailbox{p.mailbox, p.replacement} {
		if b == nil {
			continue
		}
		at = append(at, b.remote)
		for _, ep := range b.endpoints {
			at = append(at, addrOf(ep))
		}
	}
	return at
}

// election checks that an election refers to members only, and that no empty one is left.
func (o *observer) election(el *election) error {
	members := o.e.members[el.group]
	for _, p := range el.contenders {
		if !slices.Contains(members, p) {
			return fmt.Errorf("%s stands and is no member", short(p.id))
		}
	}
	for i := range el.wave.voters {
		if p := el.wave.voters[i].peer; !slices.Contains(members, p) || p.profile.isGoZyre {
			return fmt.Errorf("%s has a voice and is no member", short(p.id))
		}
	}
	switch f := el.wave.parent; {
	case f != nil && !slices.Contains(members, f):
		return fmt.Errorf("the father of its wave is no member")
	case !el.leader.IsZero() && !el.isContender(el.leader):
		return fmt.Errorf("its leader does not stand")
	case !el.contests && len(members) == 0:
		return fmt.Errorf("the group has no members")
	}
	return nil
}

func (o *observer) peer(p *peer) error {
	e := o.e
	l := e.links.inbound[p.recv.link]
	switch {
	case p.recv.link != 0 && (l == nil || l.peer != p):
		return fmt.Errorf("its session has no link")
	case p.isConnected() && !p.canSend(), p.session == sessionResuming && p.canSend():
		return fmt.Errorf("its session is in state %d, which contradicts its mailbox", p.session)
	case (p.session == sessionResuming) != (p.deadlines.mailboxLostAt != mono.Never):
		return fmt.Errorf("its session is in state %d, and its mailbox broke at %s", p.session, p.deadlines.mailboxLostAt)
	case p.visible() && (!p.recv.helloReceived || p.mailbox == nil || !p.canSend() && p.session != sessionResuming):
		return fmt.Errorf("it has entered and cannot be sent to")
	case e.cfg.secure() && p.visible() && (!p.keyBound || p.mailbox.key != p.key || l != nil && l.key != p.key):
		return fmt.Errorf("it has entered, and a connection of it has another key")
	case len(p.addrs.beacons) > maxBeaconAddrs, len(p.profile.groups) > e.cfg.Limits.Groups,
		len(p.recv.pending) > maxPending, p.recv.pendingBytes > maxPendingBytes+e.cfg.Limits.Message+frameOverhead*e.cfg.Limits.Frames:
		return fmt.Errorf("over a limit: %d addresses, %d groups, %d messages pending", len(p.addrs.beacons), len(p.profile.groups), len(p.recv.pending))
	}
	for _, b := range []*mailbox{p.mailbox, p.replacement} {
		if b != nil && (b.queue.msgs < 0 || b.queue.bytes < 0 || b.ledger.acked > b.ledger.sent || b.ledger.sentAtPing > b.ledger.sent) {
			return fmt.Errorf("%s counts wrong: %+v", b.link, b)
		}
		if b == p.mailbox && p.visible() && p.keepsMessages() && b.ledger.kept.Len() < b.unacked() {
			return fmt.Errorf("%s keeps %d of %d unacknowledged messages", b.link, b.ledger.kept.Len(), b.unacked())
		}
		if b != nil && b.open && !e.links.isLive(b) {
			return fmt.Errorf("%s is open, and its news would be lost", b.link)
		}
	}
	return nil
}

// step calls Step and checks everything.
func (o *observer) step(now mono.Time, in Input, fx *Effects) error {
	o.e.Step(now, in, fx)
	if next := o.e.Next(); next <= now {
		return fmt.Errorf("after %s at %s: Next is %s", in, now, next)
	}
	if err := o.saw(fx); err != nil {
		return fmt.Errorf("after %s at %s: %w", in, now, err)
	}
	return nil
}

// do calls Do and checks everything. refused is the error of Do.
func (o *observer) do(now mono.Time, c Command, fx *Effects) (refused, err error) {
	refused = o.e.Do(now, c, fx)
	if err := o.saw(fx); err != nil {
		return refused, fmt.Errorf("after %s at %s: %w", c, now, err)
	}
	if refused != nil && len(fx.Sends)+len(fx.Events)+len(fx.Dials) > 0 {
		return refused, fmt.Errorf("%s is refused (%w) and has effects:\n%s", c, refused, fx)
	}
	return refused, nil
}

// leader checks that a leader is a member of the group, or this node while it is in the group.
func (o *observer) leader(ev *Event) error {
	if p := o.peers[ev.Peer]; ev.Peer == o.e.cfg.ID {
		if !o.e.joined.contains(ev.Group) {
			return fmt.Errorf("we are not in that group")
		}
	} else if p == nil || !p.groups[ev.Group] {
		return fmt.Errorf("it is not in that group")
	}
	o.leaders[ev.Group] = ev.Peer
	return nil
}
