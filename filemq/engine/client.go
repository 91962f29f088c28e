package engine

import (
	"fmt"
	"math/rand/v2"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/content/idlewatch"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// Client is the state of one client. See the package comment.
type Client struct {
	// Options and Watch are for package filemq, which may change them between inputs. Other drivers leave them zero.
	Options verdict.Options
	Watch   *idlewatch.Watch // nil unless the client exits once it has everything

	cfg     ClientConfig
	rng     *rand.Rand
	stopped bool
	hasLeft bool // it has also closed its connection

	server   server
	subs     []*subscription // by their number
	incoming *incomingFile
	last     finished
	ending   map[uint64]*incomingFile // files being committed or deleted, by serial
	serial   uint64
	nextLink Link
	next     mono.Time // the earliest deadline, or earlier
	stats    ClientStats
}

// ClientStats contains a client's cumulative counters and current state.
type ClientStats struct {
	Connected bool // the server has answered OHAI

	Delivered uint64 // files
	Deleted   uint64
	Bytes     uint64 // bytes of content that have arrived
	Resumed   uint64 // bytes that were not sent again because a transfer was resumed
	Failed    uint64 // files
	Ignored   uint64 // CHEEZBURGERs of files outside the subscriptions
	Malformed uint64 // dropped frames
	Connects  uint64 // connections that the server has answered
}

// NewClient returns a client that has not started.
func NewClient(cfg ClientConfig) *Client {
	cfg = cfg.withDefaults()
	return &Client{
		cfg: cfg, rng: rand.New(rand.NewPCG(cfg.Seed, 35)), server: server{backoff: dialBackoff.First},
		ending: map[uint64]*incomingFile{}, nextLink: 1, next: mono.Never,
	}
}

// Start dials the server.
func (c *Client) Start(now mono.Time, fx *Effects) {
	c.server.dialAt = now
	c.tick(now, false, fx)
}

// Next returns the time at which the engine needs a Tick, unless another input arrives first.
func (c *Client) Next() mono.Time { return c.next }

// Stats returns the counters.
func (c *Client) Stats() ClientStats {
	st := c.stats
	st.Connected = c.server.state == open
	return st
}

// Step handles an input. It cannot fail.
func (c *Client) Step(now mono.Time, in Input, fx *Effects) {
	if k, ok := in.(*Kept); ok {
		c.kept(now, k, fx) // the inbox still commits files after Stop
		c.sendStored(now, fx)
	}
	if c.stopped {
		c.sayGoodbye(fx)
		return
	}
	busy := false
	switch in := in.(type) {
	case *Up:
		c.up(now, in, fx)
	case *Lost:
		c.lost(now, in, fx)
	case *Read:
		c.read(now, in, fx)
	case *Malformed:
		c.stats.Malformed += uint64(in.Frames)
		fx.note("invalid messages dropped", in.What)
	case *Prepared:
		c.prepared(now, in, fx)
	case *Fetching:
		c.fetching(in, fx)
	case *Stored:
		c.stored(now, in.Left, fx)
	case *Tick:
		busy = in.Busy
	}
	if now >= c.next {
		c.tick(now, busy, fx)
	}
	c.stepWatch(now, busy, fx)
}

// Subscribe requests all files under a virtual path, and their later changes. sub is the
// subscription number, which must count up from 0 without gaps. The error matches ErrName, or
// ErrOverlap if a file could belong to two subscriptions.
func (c *Client) Subscribe(now mono.Time, sub int, path string, fx *Effects) error {
	if err := CheckPath(path); err != nil {
		return err
	}
	for _, w := range c.subs {
		if Overlap(w.path, path) {
			return fmt.Errorf("%w: %s and %s", ErrOverlap, w.path, path)
		}
	}
	w := &subscription{sub: sub, path: path, backoff: resubscribeBackoff.First, repairAt: mono.Never}
	c.subs = append(c.subs, w)
	if c.server.state == open {
		c.prepare(w, fx)
	}
	return nil
}

// Stop disconnects gracefully. The inbox keeps partial files, so that they can be resumed.
func (c *Client) Stop(fx *Effects) {
	if c.stopped {
		return
	}
	c.suspendFile(fx)
	c.stopped = true
	c.next = mono.Never
	c.sayGoodbye(fx)
}

// sayGoodbye closes the connection of a stopped client, once it has reported the files that it is committing.
func (c *Client) sayGoodbye(fx *Effects) {
	if c.hasLeft || c.isCommitting() {
		return
	}
	c.hasLeft = true
	if c.server.state == open {
		fx.Sends = append(fx.Sends, Send{Link: c.server.link, Msg: wire.Msg{Kind: wire.KTHXBAI}})
	}
	if c.server.state != offline {
		fx.Closes = append(fx.Closes, Close{Link: c.server.link, Flush: true, Reason: "stop"})
	}
}

// wake makes sure that tick runs at t or earlier.
func (c *Client) wake(t mono.Time) { c.next = c.next.Min(t) }

// tick handles the expired deadlines, and schedules the next tick.
func (c *Client) tick(now mono.Time, busy bool, fx *Effects) {
	c.next = mono.Never
	c.tickServer(now, busy, fx)
	c.sendStored(now, fx)
	for _, w := range c.subs {
		if w.repairAt != mono.Never && now >= w.repairAt {
			w.repairAt = mono.Never
			if c.server.state == open {
				c.prepare(w, fx)
			}
		}
		c.wake(w.repairAt)
	}
}
