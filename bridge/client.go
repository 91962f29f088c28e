package bridge

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge/internal/calls"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/loglimit"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/bridge/mark"
)

const (
	keepAliveInterval = 10 * time.Second       // interval of keepalive PINGs, needed during a long download
	redialDelay       = 500 * time.Millisecond // delay between connection attempts
	connectTimeout    = 5 * time.Second
)

// firstClient connects to the server, unless ctx ends first.
func (b *Bridge) firstClient(ctx context.Context) (*nats.Conn, error) {
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	keep := context.AfterFunc(ctx, func() {
		b.end()
		b.uplink.abort()
	})
	nc, err := b.newClient()
	if keep() {
		return nc, err
	}
	if err == nil {
		nc.Close()
	}
	return nil, errors.Join(err, ctx.Err())
}

// newClient connects a new NATS client to the server.
func (b *Bridge) newClient() (*nats.Conn, error) {
	defaults := []nats.Option{
		nats.Name("zyre bridge " + b.cfg.Site), nats.CustomInboxPrefix("_INBOX." + mark.Encode(b.cfg.Site)),
		nats.Timeout(connectTimeout), dialer{b.ctx, b.node.Network(), connectTimeout}.install,
		nats.MaxReconnects(-1), nats.ReconnectWait(redialDelay), nats.ReconnectBufSize(-1), nats.IgnoreAuthErrorAbort(),
		nats.PingInterval(keepAliveInterval), nats.MaxPingsOutstanding(math.MaxInt),
	}
	servers, err := usertext.ParseNATSURLs(b.cfg.URL)
	if err != nil {
		return nil, err
	}
	nc, err := nats.Connect(servers.URLs, slices.Concat(defaults, b.cfg.Options, []nats.Option{b.installHandlers, b.uplink.install})...)
	if err != nil {
		return nil, connectError(servers, err)
	}
	return nc, nil
}

// installHandlers is a nats.Option that notifies the bridge of client events. It preserves the handlers
// set by Config.Options.
func (b *Bridge) installHandlers(o *nats.Options) error {
	for _, handler := range []*nats.ConnHandler{&o.ConnectedCB, &o.ReconnectedCB, &o.ClosedCB} {
		own := *handler
		*handler = func(nc *nats.Conn) {
			clock.Wake(b.changed)
			if own != nil {
				own(nc)
			}
		}
	}
	disconnected := o.DisconnectedErrCB
	o.DisconnectedErrCB = func(nc *nats.Conn, err error) {
		clock.Wake(b.changed)
		if disconnected != nil {
			disconnected(nc, err)
		}
	}
	retried := o.ReconnectErrCB
	o.ReconnectErrCB = func(nc *nats.Conn, err error) {
		if errors.Is(err, nats.ErrTLS) {
			b.noticeRetry("still disconnected from the NATS server", err)
		}
		if retried != nil {
			retried(nc, err)
		}
	}
	failed := o.AsyncErrorCB
	o.AsyncErrorCB = func(nc *nats.Conn, sub *nats.Subscription, err error) {
		b.clientError(err)
		if failed != nil {
			failed(nc, sub, err)
		}
	}
	return nil
}

// noticeRetry logs a failed connection attempt: immediately in each outage, and then with decreasing
// frequency.
func (b *Bridge) noticeRetry(text string, err error) {
	b.mu.Lock()
	_, allowed := b.retries.Allow(text, time.Now())
	b.mu.Unlock()
	if allowed {
		b.notice(calls.Warn, text, "err", err)
	}
}

func (b *Bridge) clientError(err error) {
	if isAuthError(err) {
		b.noticeRetry("the NATS server rejected the user name or password: the bridge keeps retrying", err)
		return
	}
	b.notice(calls.Warn, "NATS reports an error", "err", err)
	if errors.Is(err, nats.ErrSlowConsumer) {
		b.do(func(now mono.Time) { b.engine.Missed(now) })
	}
	_, quoted, _ := strings.Cut(err.Error(), "Publish to ")
	if subject, malformed := strconv.Unquote(quoted); malformed == nil && errors.Is(err, nats.ErrPermissionViolation) {
		b.do(func(now mono.Time) { b.engine.Denied(now, subject) })
	}
}

// watchClient reports connects and disconnects to the engine. The client reconnects automatically,
// except after some server errors, such as a message over max_payload. It is then replaced, with a
// new attempt every 500 ms.
func (b *Bridge) watchClient() {
	for {
		select {
		case <-b.changed:
		case <-b.ctx.Done():
			return
		}
		b.mu.Lock()
		nc := b.client
		s := b.session
		b.mu.Unlock()
		if s != nil {
			if s.isAlive() {
				continue
			}
			b.endSession(s)
		}
		if nc.IsClosed() {
			b.notice(calls.Warn, "the NATS client closed its connection: opening a new one", "err", nc.LastError())
			nc = b.replaceClient()
		}
		if nc != nil && b.beginSession(nc) {
			b.notice(calls.Info, "reconnected to the NATS server")
		}
	}
}

// replaceClient tries until it has a new client. It returns nil if the bridge is closed first.
func (b *Bridge) replaceClient() *nats.Conn {
	for clock.Sleep(b.ctx, redialDelay) == nil {
		nc, err := b.newClient()
		if err != nil {
			b.noticeRetry("still disconnected from the NATS server", err)
			continue
		}
		b.mu.Lock()
		b.client = nc
		b.mu.Unlock()
		return nc
	}
	return nil
}

// beginSession notifies the engine of the client's connection, and reports whether the client is connected.
func (b *Bridge) beginSession(nc *nats.Conn) bool {
	s := &session{nc: nc, reconnects: nc.Stats().Reconnects, conn: b.uplink.current(), maxPayload: int(nc.MaxPayload())}
	if !s.isAlive() {
		return false
	}
	b.do(func(now mono.Time) {
		b.session = s
		b.retries = loglimit.Limiter[string]{}
		b.toServer.put(0, func() { b.useClient(nc) })
		b.engine.LinkUp(now, s.maxPayload)
	})
	return true
}

func (b *Bridge) endSession(s *session) {
	b.do(func(now mono.Time) {
		b.session = nil
		b.engine.LinkDown(now)
	})
	b.notice(calls.Warn, "disconnected from the NATS server: reconnecting", "err", cmp.Or(s.failed(), nats.ErrDisconnected))
}
