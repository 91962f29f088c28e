package verdict

import (
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// maxGroups limits the subscriptions that a row remembers. In further groups, only offered files count.
	maxGroups = 1024
	// maxDeparted and maxDepartedCells limit the rows of receivers that have disconnected.
	maxDeparted      = 4096
	maxDepartedCells = 1 << 20
)

// rowID is an Identity or, for a client that is not a node, its address.
type rowID struct {
	Identity
	remote netip.AddrPort
}

// conn is a connection of a client.
type conn struct {
	id         Conn
	row        *row // nil until it has subscribed
	isBusy     bool
	isReplaced bool // its receiver has made the same subscription on a later connection
	inFlight   map[*file]bool

	lastActive   time.Time
	acknowledged time.Time // when a file last became Acknowledged

	opened time.Time // its first subscription
	closed uint64    // Table.serial at its end, or 0
}

// subscription is a request for all files of a group.
type subscription struct {
	conn  *conn
	after uint64 // it excludes the versions up to this revision
}

// presence is the part of a row that tracks the receiver's connections.
type presence struct {
	id     rowID
	name   string     // for people, and to recognize a restart
	inbox  string     // Peer.Inbox, to recognize the restart of a node without a fixed name
	addr   netip.Addr // the remote address of its first connection
	conns  []*conn    // the open ones, unless they were replaced
	groups map[string]subscription

	// These are values of Table.serial.
	joined   uint64 // its first subscription
	heard    uint64 // its last result
	reported uint64 // the verdict that has covered its departure, or 0

	leftEarly bool // its last connection has closed with unfinished work
	// lostAt is when a connection last closed. Brief ones that deliver nothing do not renew it, so that a
	// receiver cannot prolong a wait by failing again and again.
	lostAt    time.Time
	hasGained bool // it has got a file since then
}

func (t *Table) connOf(id Conn) *conn {
	if t.conns[id] == nil {
		t.conns[id] = &conn{id: id, inFlight: map[*file]bool{}}
	}
	return t.conns[id]
}

func (t *Table) rowOf(fact *Fact) *row {
	id := rowID{Key: fact.Key}
	id.ID, _ = zre.ParseID(fact.Client) // zero if the client is not a node
	if id.ID.IsZero() {
		id.remote = fact.Remote
	}
	r := t.rows[id]
	if r == nil {
		r = &row{pages: map[int]*[pageSize]cell{}, attempts: map[*file]attempt{}, reasons: map[*file]string{}}
		r.presence = presence{id: id, addr: fact.Remote.Addr(), groups: map[string]subscription{}, joined: t.serial}
		if id.ID.IsZero() {
			r.name = fact.Remote.Addr().String()
		}
		t.rows[id] = r
	}
	t.departed = without(t.departed, r)
	r.reported = 0
	return r
}

func without[T comparable](list []T, item T) []T {
	return slices.DeleteFunc(list, func(other T) bool { return other == item })
}

func (t *Table) subscribe(now time.Time, fact *Fact) {
	c := t.connOf(fact.Conn)
	if c.row == nil || !c.isBusy { // Subscribing again is not progress.
		c.lastActive = now
	}
	c.isBusy = true
	if c.row == nil {
		c.opened = now
		c.row = t.rowOf(fact)
		c.row.conns = append(c.row.conns, c)
	}
	r, path := c.row, t.split(fact.Path)
	isWholeGroup := path.Name == "" && c.id.IsForGroups == (path.Group != "")
	old, isKnown := r.groups[path.Group]
	isOldCurrent := isKnown && old.conn.closed == 0 && !old.conn.isReplaced
	switch {
	case !isWholeGroup || c.isReplaced:
	case isOldCurrent && old.conn.id.Link > c.id.Link:
		r.replace(c)
	case isKnown || len(r.groups) < maxGroups:
		r.groups[path.Group] = subscription{c, fact.Revision}
		if isKnown && old.conn != c && old.conn.closed == 0 {
			r.lostAt = now // Its subscriptions to other groups may follow.
			r.replace(old.conn)
		}
	}
}

func (r *row) replace(c *conn) {
	c.isReplaced = true
	r.conns = without(r.conns, c)
}

func (t *Table) close(now time.Time, id Conn) {
	c := t.connOf(id)
	delete(t.conns, id)
	c.closed = t.serial
	r := c.row
	if r == nil || c.isReplaced {
		return
	}
	if r.hasGained || r.lostAt.IsZero() || now.Sub(c.opened) >= connectTimeout {
		r.lostAt = now
		r.hasGained = false
	}
	r.leftEarly = len(c.inFlight) > 0
	if r.leftEarly {
		t.lastProgress = now // The receiver gets time to return.
	}
	r.conns = without(r.conns, c)
	if len(r.conns) == 0 {
		t.departed = append(t.departed, r)
		t.limitDeparted()
	}
}

// limitDeparted drops the rows beyond the limits: the oldest of the key that has the most. Their files still
// count as delivered.
func (t *Table) limitDeparted() {
	// Even an empty row costs Summarize a visit of each column.
	size := func(r *row) int { return max(len(r.pages)*pageSize, len(t.columns)) + len(r.attempts) + len(r.groups) }
	cells := 0
	byKey := map[curve.Key]int{}
	for _, r := range t.departed {
		cells += size(r)
		byKey[r.id.Key]++
	}
	for len(t.departed) > maxDeparted || cells > maxDepartedCells {
		r := slices.MaxFunc(t.departed, func(a, b *row) int { return byKey[a.id.Key] - byKey[b.id.Key] })
		t.departed = without(t.departed, r)
		byKey[r.id.Key]--
		delete(t.rows, r.id)
		cells -= size(r)
		if r.reported == 0 && (r.leftEarly || len(r.reasons) > 0) {
			t.forgotten++
		}
	}
}

// SetName records the name of a node that has subscribed, because it is no longer known once that has exited.
func (t *Table) SetName(id Identity, name string) {
	if r := t.rows[rowID{Identity: id}]; r != nil && name != "" {
		r.name = name
	}
}

// Status describes the connections of a node.
type Status struct {
	HasSubscribed bool // at any time
	IsSubscribed  bool // on a connection that is still open
	IsReceiving   bool // files or their results are on their way
}

// StatusOf returns the status of a node.
func (t *Table) StatusOf(id Identity) Status {
	r := t.rows[rowID{Identity: id}]
	if r == nil {
		return Status{}
	}
	return Status{HasSubscribed: true, IsSubscribed: len(r.conns) > 0, IsReceiving: slices.ContainsFunc(r.conns, (*conn).isWorking)}
}

func (c *conn) isWorking() bool { return c.isBusy || len(c.inFlight) > 0 }
