package collector

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zrelog/logack"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxFrames is the number of frames in a message above which the connection is closed. A valid
	// message has a single frame.
	maxFrames = 16
	// keepRecords is the maximum capacity of the record buffer that a connection reuses.
	keepRecords = 1024
	// entryTimeout is how long a secure reporter may take to enter as a peer after its
	// first record.
	entryTimeout = 5 * time.Second
)

var (
	errNotStarted  = errors.New("collector: the node has not started yet")
	errMixedRuns   = errors.New("collector: a connection may only carry records from one run of one node")
	errGap         = errors.New("collector: reporters must not send GAP records")
	errUnknownNode = errors.New("collector: the record's node is not connected, or has a different key")
)

// reporterConn handles the callbacks of one reporter's connection.
type reporterConn struct {
	c     *Collector
	conn  *link.Conn
	owner fairshare.Owner
	dec   zrelog.Decoder
	from  nodeRun         // the run that this connection reports for; zero before its first RECORD
	name  string          // the name of from.node
	list  []zrelog.Record // scratch
	last  uint64          // the Seq of the latest RECORD

	isReceiving atomic.Bool // Receive is running

	names         nameAuthenticator
	skipWaitUntil time.Time // see awaitPeer
}

// accept handles the connection of a reporter.
func (c *Collector) accept(conn *link.Conn) {
	n := c.Node()
	serves := n != nil && n.Serves(conn.Local().Addr())
	c.mu.Lock()
	defer c.mu.Unlock()
	owner := fairshare.OwnerOf(conn.PeerKey(), conn.Remote().Addr())
	if c.closing || !serves || !c.connShares.Allows(owner, 1, link.DefaultConns) {
		conn.Close()
		return
	}
	in := &reporterConn{c: c, conn: conn, names: nameAuthenticator{guard: hooks.Guard(n), key: conn.PeerKey()}}
	in.owner = owner
	c.conns[in] = true
	c.connShares.Add(owner, 1)
	c.work.Add(1)
	for _, prefix := range c.prefixes() {
		conn.Subscribe(prefix)
	}
	conn.Start(in) // also sends what is queued
}

// prefixes returns the subscriptions. RECORDs come first, so that reporters do not send
// the same records as LOGs.
func (c *Collector) prefixes() (list [][]byte) {
	for _, id := range []byte{2, 1} {
		head := []byte{0xaa, 0xa2, id}
		if c.cfg.Level == 0 {
			list = append(list, head)
			continue
		}
		for l := zrelog.Error; l <= c.cfg.Level; l++ {
			list = append(list, append(head[:3:3], byte(l)))
		}
	}
	if _, isTail := c.cfg.Sink.(logack.Tail); isTail {
		list = append(list, []byte(logack.NoStore))
	} else if c.cfg.Level == 0 || c.cfg.Level >= zrelog.Debug {
		list = append(list, []byte(logack.Request))
		if c.queue.spool != nil {
			list = append(list, []byte(logack.Commit))
		}
	}
	return append(list, []byte(logack.Original))
}

// Receive handles records. It stops reading from the reporter while the queue is full.
func (in *reporterConn) Receive(conn *link.Conn, b *link.Batch) {
	c := in.c
	in.isReceiving.Store(true)
	defer in.isReceiving.Store(false)
	list := in.list[:0]
	bytes, at := 0, c.now()
	u, keepsRecords := delayable, false
	for i := range b.Len() {
		frame := b.Head(i)
		switch string(frame) {
		case logack.Request:
			c.acks.request(in)
			continue
		case logack.Commit:
			u = urgent
			keepsRecords = true
			continue
		case logack.Poll:
			continue
		}
		list = append(list, zrelog.Record{})
		r := &list[len(list)-1]
		err := in.dec.Parse(frame, r)
		if err == nil {
			err = in.check(r)
		}
		if errors.Is(err, zrelog.ErrForeign) {
			c.counts.foreign.Add(1)
			list = list[:len(list)-1]
			continue
		}
		if err != nil {
			c.counts.malformed.Add(1)
			list = list[:len(list)-1]
			c.closeWith(conn, err)
			break
		}
		if r.Event == zrelog.Enter {
			in.awaitPeer(r.Peer)
		}
		in.names.correct(r)
		r.Received = at
		r.Filing = filingOf(r, c.cfg.Keep)
		bytes += len(frame) + expansion(r)
		isKept := logack.IsKept(frame)
		u = max(u, urgencyOf(r, isKept))
		keepsRecords = keepsRecords || isKept
	}
	c.counts.received.Add(uint64(len(list)))
	in.list = list
	if cap(list) > keepRecords {
		in.list = nil
	}
	if len(list) > 0 {
		in.enqueue(list, bytes, u)
	}
	if in.last > 0 && !c.unstored.Load() {
		c.acks.schedule(in, dueAck{seq: in.last, position: c.queue.added.Load()}, keepsRecords)
	}
	if b.Len() > 0 && string(b.Head(b.Len()-1)) == logack.Poll {
		c.acks.poll(in)
	}
	if u == urgent { // The list may have had only duplicates of delayed lines.
		c.queue.hurry()
	}
	clear(list)
}

// enqueue queues the records that are new. Connections take turns, so that a record counts as a duplicate only
// if its original is in the queue or stored, even if a reporter has reconnected while the queue was full.
func (in *reporterConn) enqueue(list []zrelog.Record, bytes int, u urgency) {
	c := in.c
	if last := list[len(list)-1].Seq; last > 0 {
		in.last = last
		c.mu.Lock()
		c.resume(c.ctx, in.from) // before the turn, because the Sink may be slow
		c.mu.Unlock()
	}
	c.turn <- struct{}{}
	defer func() { <-c.turn }()
	fresh := c.dedupe(c.ctx, list)
	c.warnOfOldLines(fresh)
	if len(fresh) > 0 && !c.queue.put(c.ctx, fresh, bytes, u) {
		c.unstored.Store(true)
	}
}

// check returns an error if r is not allowed on this connection. All of a connection's records,
// LOGs and RECORDs alike, must come from one run of one node.
func (in *reporterConn) check(r *zrelog.Record) error {
	if r.Event == zrelog.Gap {
		return errGap
	}
	if r.Seq == 0 && r.Node.IsZero() {
		return in.checkLog(r)
	}
	from := nodeRun{r.Node, r.Run}
	switch {
	case in.from == from:
		return nil
	case in.from != nodeRun{} || from.node.IsZero():
		return errMixedRuns
	}
	if err := in.checkPeer(from.node); err != nil {
		return err
	}
	in.from = from
	in.name = r.Name
	return nil
}

// checkLog resolves the node hashes of a LOG, and returns an error if it is not allowed on this
// connection.
func (in *reporterConn) checkLog(r *zrelog.Record) error {
	hash, _ := r.Attrs[zrelog.AttrHash].(int64)
	in.c.identify(r)
	switch own := in.from.node; {
	case own.IsZero():
		return in.checkPeer(r.Node)
	case hash != int64(zrelog.Hash(own)):
		return errMixedRuns
	default: // another node may have the same hash
		r.Node = own
		r.Name = in.name
		if delete(r.Attrs, zrelog.AttrHash); len(r.Attrs) == 0 {
			r.Attrs = nil
		}
		return nil
	}
}

// checkPeer verifies that the reporter has the key of node id. Without security, it always succeeds.
func (in *reporterConn) checkPeer(id zre.ID) error {
	n := in.c.node
	if n.Curve() == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(in.c.ctx, entryTimeout)
	defer cancel()
	// The guard also knows peers that have left, as a short command may have by now.
	isAuthenticated := func() bool { return hooks.Guard(n).Key(id) == in.conn.PeerKey() }
	_ = n.WaitFor(ctx, func() bool { // On timeout, the check below fails.
		_, isHere := n.Peer(id)
		return isHere || isAuthenticated()
	})
	if !isAuthenticated() {
		return fmt.Errorf("%w: %s", errUnknownNode, id)
	}
	return nil
}

// closeWith closes a connection because of an error.
func (c *Collector) closeWith(conn *link.Conn, err error) {
	c.cfg.Logger.Warn("reporter refused", "remote", conn.Remote(), "error", err)
	c.reporter.Log(zrelog.Warning, "reporter refused", map[string]any{"remote": conn.Remote().String(), "error": err.Error()})
	conn.Close()
}

// Wrote does nothing.
func (in *reporterConn) Wrote(*link.Conn, int, int) {}

// Closed is the last callback.
func (in *reporterConn) Closed(conn *link.Conn, err error) {
	c := in.c
	defer c.work.Done()
	c.acks.forget(in)
	c.queue.hurry()
	if errors.Is(err, link.ErrTooLarge) || errors.Is(err, link.ErrProtocol) {
		c.counts.malformed.Add(1)
		c.closeWith(conn, err)
	}
	c.mu.Lock()
	delete(c.conns, in)
	c.connShares.Add(in.owner, -1)
	c.mu.Unlock()
}

// identify resolves the node hashes of a LOG among the connected peers. Ambiguous hashes are left
// unresolved.
func (c *Collector) identify(r *zrelog.Record) {
	find := func(attr string) (p zyre.Peer) {
		if hash, ok := r.Attrs[attr].(int64); ok {
			if p = c.byHash(uint16(hash)); !p.ID.IsZero() {
				delete(r.Attrs, attr)
			}
		}
		return p
	}
	node := find(zrelog.AttrHash)
	r.Node = node.ID
	r.Name = node.Name
	r.Peer = find(zrelog.AttrPeerHash).ID
	if len(r.Attrs) == 0 {
		r.Attrs = nil
	}
}

func (c *Collector) byHash(hash uint16) zyre.Peer {
	c.mu.Lock()
	defer c.mu.Unlock()
	found := c.hashes
	if found == nil {
		changesBefore := c.peerChanges
		c.mu.Unlock() // Lock order: the node's lock, then c.mu.
		found = c.hashPeers()
		c.mu.Lock()
		if c.peerChanges == changesBefore {
			c.hashes = found
		}
	}
	return found[hash]
}

// hashPeers returns the connected peers by hash. If two have the same hash, the Peer is
// zero.
func (c *Collector) hashPeers() map[uint16]zyre.Peer {
	n := c.node
	found := map[uint16]zyre.Peer{zrelog.Hash(n.ID()): {ID: n.ID(), Name: n.Name()}}
	for _, p := range n.Peers() {
		hash := zrelog.Hash(p.ID)
		if _, twice := found[hash]; twice {
			p = zyre.Peer{}
		}
		found[hash] = zyre.Peer{ID: p.ID, Name: p.Name}
	}
	return found
}
