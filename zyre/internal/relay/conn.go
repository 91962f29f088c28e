package relay

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/gossip"
	"github.com/zyremesh/go-zyre/internal/link/linkdriver"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// flushTimeout limits how long Close waits for hubs and leaves to accept queued messages, in
// addition to two round trips. Farewells are only hints, so they are not worth a longer wait.
const flushTimeout = 1 * time.Second

// relayConn is a link of the engine: a connection, or a dial that may become one. It
// receives the callbacks of the connection.
type relayConn struct {
	r    *Relay
	link gossip.Link

	// Guarded by r.mu.
	conn       *link.Conn         // nil during the dial
	cancel     context.CancelFunc // ends the dial; nil if accepted
	closed     bool               // the engine no longer needs the link
	needsFlush bool               // in r.flush

	msgs []gossip.Msg // used only by Receive, to avoid allocations
}

// dial connects to a hub in the background.
func (r *Relay) dial(d *gossip.Dial) {
	w := &relayConn{r: r, link: d.Link}
	r.conns[d.Link] = w
	var ctx context.Context
	ctx, w.cancel = context.WithCancel(r.dials)
	eps := []zre.Endpoint{d.Endpoint}
	r.work.Go(func() { r.finishDial(ctx, w, eps) })
}

// finishDial waits for the connection and reports the result to the engine.
func (r *Relay) finishDial(ctx context.Context, w *relayConn, eps []zre.Endpoint) {
	conn, err := r.cfg.Transport.Dial(ctx, eps, r.leafConfig())
	w.cancel()
	r.mu.Lock()
	defer r.unlock()
	switch {
	case w.closed || r.stopped:
		delete(r.conns, w.link)
		if conn != nil {
			conn.Close()
		}
	case err != nil:
		delete(r.conns, w.link)
		r.step(&gossip.Lost{Link: w.link, Why: dialFailure(err)})
	default:
		r.run(w, conn)
		hub, _ := zre.ParseIdentity(conn.PeerIdentity()) // zero: CZMQ announces none
		r.step(&gossip.Up{Link: w.link, Hub: hub, Own: hub == r.self && r.listensAt(conn), Local: conn.Local().Addr()})
	}
}

// dialFailure returns why a hub cannot be reached. The engine's note identifies the hub.
func dialFailure(err error) string {
	if dial, ok := errors.AsType[*link.DialError](err); ok && len(dial.Causes) == 1 {
		err = dial.Causes[0].Err
	}
	return err.Error()
}

// listensAt reports whether conn, which this relay has dialed, leads to itself.
func (r *Relay) listensAt(conn *link.Conn) bool {
	return conn.Local().Addr() == conn.Remote().Addr() &&
		slices.ContainsFunc(r.inboxes, func(l Listener) bool { return l.Addr().Port() == conn.Remote().Port() })
}

// accept handles the connection of a leaf.
func (r *Relay) accept(conn *link.Conn) {
	r.mu.Lock()
	defer r.unlock()
	if r.stopped || !r.servesAddrOf(conn) {
		conn.Close()
		return
	}
	w := &relayConn{r: r, link: r.nextIn}
	r.nextIn += 2
	r.conns[w.link] = w
	r.run(w, conn)
	r.step(&gossip.Accepted{Link: w.link, Remote: conn.Remote()})
}

// servesAddrOf reports whether the relay serves the local address of conn.
func (r *Relay) servesAddrOf(conn *link.Conn) bool {
	return r.cfg.Serves == nil || r.cfg.Serves(conn.Local().Addr())
}

// run starts the callbacks of a connection. They wait for mu, which the caller holds
// until the engine knows the link.
func (r *Relay) run(w *relayConn, conn *link.Conn) {
	w.conn = conn
	r.work.Add(1)
	r.notices.locals = append(r.notices.locals, conn.Local().Addr())
	conn.Start(w)
}

// closeLink closes a link that the engine no longer needs.
func (r *Relay) closeLink(c *gossip.Close) {
	w := r.conns[c.Link]
	if w == nil || w.closed {
		return
	}
	w.closed = true
	switch {
	case w.conn == nil:
		w.cancel()
	case c.Flush:
		w.conn.CloseAfterFlush(time.Now().Add(flushTimeout + 2*w.conn.RoundTrip()))
	default:
		w.conn.Close()
	}
}

// Receive handles the messages of one read. It skips malformed frames.
func (w *relayConn) Receive(_ *link.Conn, b *link.Batch) {
	msgs, bad := linkdriver.Parse(w.msgs, b, gossip.Parse, errFrames)
	r := w.r
	r.mu.Lock()
	defer r.unlock()
	if len(msgs) > 0 {
		r.step(&gossip.Read{Link: w.link, Msgs: msgs})
	}
	if n := len(bad); n > 0 {
		r.step(&gossip.Malformed{Link: w.link, Frames: n, What: bad[n-1].Error()})
	}
	w.msgs = linkdriver.Reuse(msgs)
}

// Wrote reports to the engine how much the network has accepted.
func (w *relayConn) Wrote(_ *link.Conn, _, bytes int) {
	r := w.r
	r.mu.Lock()
	defer r.unlock()
	r.step(&gossip.Wrote{Link: w.link, Bytes: bytes})
}

// Closed is the last callback of a connection.
func (w *relayConn) Closed(_ *link.Conn, err error) {
	r := w.r
	defer r.work.Done()
	r.mu.Lock()
	defer r.unlock()
	delete(r.conns, w.link)
	if w.closed {
		return
	}
	w.closed = true
	why := "closed by the other end"
	if err != nil {
		why = err.Error()
	}
	r.step(&gossip.Lost{Link: w.link, Why: why})
}

// Close publishes that this node is leaving, and stops the relay. It waits up to a second for hubs
// and leaves to accept queued messages. If ctx ends earlier, it returns ctx.Err(). It may be called
// more than once.
func (r *Relay) Close(ctx context.Context) error {
	r.Stop()
	return linkdriver.Await(ctx, r.done, func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, w := range r.conns {
			if w.conn != nil {
				w.conn.Close()
			}
		}
	})
}

// Stop starts to close the relay, and does not wait.
func (r *Relay) Stop() {
	r.mu.Lock()
	defer r.unlock()
	if r.stopped {
		return
	}
	now := r.clock.Now()
	_ = r.engine.Do(now, &gossip.Stop{}, &r.fx) // fails only if the engine has stopped
	r.perform(now)
	r.stopped = true
	r.alarm.Stop()
	r.cancel()
	go r.finish(slices.Clone(r.inboxes))
}

// finish waits until everything of the relay has ended.
func (r *Relay) finish(inboxes []Listener) {
	for _, l := range inboxes {
		_ = l.Close()
	}
	r.work.Wait()
	close(r.done)
}
