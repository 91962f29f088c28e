package postgres

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

const (
	quietTime     = 5 * time.Second // how long a connection may be silent before the server is probed
	probeInterval = time.Second     // delay after a probe that shows no activity
	closeTimeout  = time.Second     // time allowed to close a session or cancel a query
	writeSize     = 16 << 10        // maximum size of a write, so that a slow link shows progress
)

// link is one session with the server: its connection, plus those used to cancel its queries. It
// terminates the session if the server stops responding, but never just because a query is slow.
type link struct {
	inner        pgconn.DialFunc
	probeTimeout time.Duration   // how long to probe for activity after quietTime
	ctx          context.Context // closes all connections when it ends
	end          context.CancelCauseFunc
	progress     atomic.Uint64 // counts finished reads and writes

	// working reports whether the server is busy with this session. Monitoring starts when it is
	// set.
	working atomic.Pointer[func(context.Context) bool]
}

func newLink(inner pgconn.DialFunc, probeTimeout time.Duration) *link {
	l := &link{inner: inner, probeTimeout: probeTimeout}
	l.ctx, l.end = context.WithCancelCause(context.Background())
	return l
}

// dial opens a connection that is closed when the link ends.
func (l *link) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if l.ctx.Err() != nil {
		return nil, context.Cause(l.ctx)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(l.ctx, cancel)()
	conn, err := l.inner(ctx, network, address)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(l.ctx, func() { _ = conn.Close() }) // It may be closed already.
	return &linkConn{Conn: conn, link: l, network: network, address: address}, nil
}

// wait performs a read or a write, and watches the server if that blocks.
func (l *link) wait(move func([]byte) (int, error), b []byte) (int, error) {
	if working := l.working.Load(); working != nil {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		progress := l.progress.Load()
		defer time.AfterFunc(quietTime, func() { l.watch(ctx, progress, *working) }).Stop()
	}
	n, err := move(b)
	l.progress.Add(1)
	if err != nil && l.ctx.Err() != nil {
		err = context.Cause(l.ctx)
	}
	return n, err
}

// watch ends the link if I/O makes no progress and the server shows no activity. It returns when
// ctx is done. progress is the value of l.progress from quietTime ago.
func (l *link) watch(ctx context.Context, progress uint64, working func(context.Context) bool) {
	for {
		stalled := l.progress.Load() == progress && !l.awaitWork(ctx, working)
		if stalled && l.progress.Load() == progress && ctx.Err() == nil {
			l.end(fmt.Errorf("%w for %v", errSilent, quietTime+l.probeTimeout))
			return
		}
		progress = l.progress.Load()
		if clock.Sleep(ctx, quietTime) != nil {
			return
		}
	}
}

// awaitWork reports whether the server shows activity within probeTimeout.
func (l *link) awaitWork(ctx context.Context, working func(context.Context) bool) bool {
	ctx, cancel := context.WithTimeout(ctx, l.probeTimeout)
	defer cancel()
	for !working(ctx) {
		if clock.Sleep(ctx, probeInterval) != nil {
			return false
		}
	}
	return true
}

// linkConn is a connection of a link.
type linkConn struct {
	net.Conn
	link             *link
	network, address string // as they were dialed
}

// linkConnOf returns the connection below a session that a link has dialed.
func linkConnOf(session *pgconn.PgConn) *linkConn {
	conn := session.Conn()
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	c, ok := conn.(*linkConn)
	if !ok {
		panic("invariant: a link dials every connection of the pool")
	}
	return c
}

func (c *linkConn) Read(b []byte) (int, error) { return c.link.wait(c.Conn.Read, b) }

func (c *linkConn) Write(b []byte) (written int, err error) {
	for written < len(b) && err == nil {
		var n int
		n, err = c.link.wait(c.Conn.Write, b[written:min(len(b), written+writeSize)])
		written += n
	}
	return written, err
}
