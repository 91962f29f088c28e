package bridge

import (
	"context"
	"encoding/binary"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/internal/mono"
)

const (
	pingTime     = time.Second            // between two PINGs, unless the engine asks for one
	pingBytes    = 32 << 10               // of messages, after which a PING follows at once
	lateTime     = 100 * time.Millisecond // after which the engine is told that a PING waits
	loadBytes    = 4 << 10                // around one PING, from which the link counts as loaded
	doubtTime    = time.Second            // of unexplained silence, until another bridge may take over
	deadTime     = 5 * time.Second        // of unexplained silence, until the connection is closed
	maxStall     = 20 * time.Second       // of silence that a long round trip can explain
	maxCrowded   = 5 * time.Minute        // of silence that another bridge of the site can explain
	slowestRate  = 4000                   // bytes a second: half of a link of 64 kbit/s
	maxFlushTime = 24 * time.Hour         // the NATS client demands a deadline
)

// uplink tells a busy link to the server from a dead one. Every byte that arrives is a sign of
// life. The server is silent while a message travels to it, so the size of that message
// explains some silence too.
type uplink struct {
	wake chan struct{} // asks for a PING

	mu       sync.Mutex
	conn     *serverConn // nil if the server is in this process
	lastRead mono.Time
	lastBusy mono.Time // when another bridge said BUSY; its data may fill a link that both share
	pinged   mono.Time // when the unanswered PING was sent; Never if there is none
	answered mono.Time // when the last answered PING was sent
	rtt      time.Duration
	before   traffic // between the last answered PING and the unanswered one
	since    traffic // since the latest PING
}

// traffic counts bytes.
type traffic struct{ read, written, largestWrite int64 }

func newUplink() *uplink { return &uplink{wake: make(chan struct{}, 1), pinged: mono.Never} }

func (u *uplink) connected(c *serverConn) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.conn = c
	u.pinged = mono.Never
	u.since = traffic{}
	u.rtt = 0
}

// abort closes the connection, which frees the goroutines that wait to write.
func (u *uplink) abort() {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn != nil {
		_ = u.conn.Close() // never fails
	}
}

func (u *uplink) read(at mono.Time, n int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.lastRead = at
	u.since.read += int64(n)
}

func (u *uplink) heardBusy(at mono.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.lastBusy = at
}

func (u *uplink) wrote(n int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.since.written += int64(n)
	u.since.largestWrite = max(u.since.largestWrite, int64(n))
}

func (u *uplink) beginPing(at mono.Time) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.pinged = at
	u.before = u.since
	u.since = traffic{}
}

func (u *uplink) endPing(at mono.Time, answered bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if answered && u.pinged != mono.Never {
		u.answered = u.pinged
		u.rtt = at.Sub(u.pinged)
	}
	u.pinged = mono.Never
}

// confirms reports whether the server has answered a PING of the given time or later.
func (u *uplink) confirms(at mono.Time) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.answered >= at
}

// check closes a dead connection. It returns whether to call Engine.Carrying, and its argument.
func (u *uplink) check(at mono.Time) (carrying, loaded bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn == nil || u.pinged == mono.Never || at.Sub(u.pinged) < lateTime {
		return false, false
	}
	// A write just after beginPing can still get ahead of the PING, so its size counts too.
	largest := max(u.before.largestWrite, u.since.largestWrite)
	ahead := min(u.before.written+u.since.largestWrite, largest+pingBytes)
	upload := time.Duration(ahead) * time.Second / slowestRate
	// TCP needs a few round trips of a full link to repair a loss.
	stall := min(3*max(u.rtt, u.lastRead.Sub(u.pinged)), maxStall)
	unexplained := at.Sub(max(u.pinged, u.lastRead)) - upload - stall
	crowded := at.Sub(u.lastBusy) < deadTime && unexplained < maxCrowded
	if unexplained > deadTime && !crowded {
		_ = u.conn.fail(nats.ErrStaleConnection) // the client reads it, and reconnects
	}
	return unexplained < doubtTime, ahead+u.before.read+u.since.read >= loadBytes
}

// pingLoop sends one PING at a time. The engine learns of each answer behind the messages that
// came before it: by a message without a subject, whose data is the time of the PING.
func (b *Bridge) pingLoop() {
	t := time.NewTicker(pingTime)
	defer t.Stop()
	for {
		select {
		case <-t.C:
		case <-b.uplink.wake:
		case <-b.ctx.Done():
			return
		}
		if !b.nc.IsConnected() {
			continue
		}
		b.maxPayload.Store(b.nc.MaxPayload())
		sent := now()
		b.uplink.beginPing(sent)
		err := b.ping(b.ctx)
		b.uplink.endPing(now(), err == nil)
		if err != nil {
			continue
		}
		select {
		case b.fromServer <- &nats.Msg{Data: binary.BigEndian.AppendUint64(nil, uint64(sent))}:
		case <-b.ctx.Done():
		}
	}
}

// ping waits until the server has all that was sent, or the connection ends.
func (b *Bridge) ping(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, maxFlushTime)
	defer cancel()
	return b.nc.FlushWithContext(ctx)
}

// flush waits until the server has all that is queued for it. Without a link it does nothing.
func (b *Bridge) flush(ctx context.Context) error {
	if err := b.toServer.wait(ctx); err != nil {
		return err
	}
	// If the link breaks just before the PING, the client keeps it for the next connection.
	lost := b.nc.StatusChanged(nats.RECONNECTING)
	defer b.nc.RemoveStatusListener(lost)
	if !b.nc.IsConnected() {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answer := make(chan error, 1)
	b.tasks.Go(func() { answer <- b.ping(ctx) })
	select {
	case err := <-answer:
		return err
	case <-lost:
		return nats.ErrConnectionClosed
	}
}

// send publishes a message. It puts PINGs among many messages, whose answers show progress.
func (b *Bridge) send(m *nats.Msg) error {
	const usualHead = 256 // bytes of subject and headers
	err := b.nc.PublishMsg(m)
	if err == nil && b.unpinged.Add(int64(len(m.Data)+usualHead)) >= pingBytes {
		b.unpinged.Store(0)
		ended, end := context.WithCancel(b.ctx)
		end()
		_ = b.ping(ended) // sends a PING without waiting for its answer
	}
	return err
}
