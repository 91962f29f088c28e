package content

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// publisherID identifies a server of a peer.
type publisherID struct {
	peer     zyre.ID
	key      curve.Key // the same ID may later be used with another key
	endpoint string
	groups   bool // the server for files published to groups
}

// publisher is a peer that files are received from.
type publisher struct {
	client *filemq.Client
	rights *rights
	subs   []string // subscribed group directories, sorted; "" for public files
}

// In a mesh of at least manyPeers, changes are collected for batchTimePerPeer for each peer.
const (
	manyPeers        = 100
	batchTimePerPeer = 200 * time.Microsecond
)

// batchChanges pauses in a large mesh, where listing all peers whenever one of them enters would take
// quadratic time.
func (c *Content) batchChanges(peers int) {
	if peers < manyPeers {
		return
	}
	_ = clock.Sleep(c.ctx, time.Duration(peers)*batchTimePerPeer)
}

// syncPublishers connects to new servers, and disconnects those that are gone.
func (c *Content) syncPublishers(connected []zyre.Peer) {
	var mine []string
	for _, g := range c.node.Groups() {
		if announcesServer(g) || g == naming.InboxGroup {
			continue
		}
		if groupDir, err := groupDirOf(g); err == nil {
			mine = append(mine, groupDir)
		}
	}
	slices.Sort(mine)
	current := map[publisherID][]string{}
	peers := map[zyre.ID]zyre.Peer{}
	present := map[string]bool{}
	own := c.node.Endpoints()
	for _, p := range connected {
		if !c.accepts(&p) {
			continue
		}
		peers[p.ID] = p
		present[c.senderID(&p)] = true
		if endpoint := serverOf(&p, Prefix, own); endpoint != "" {
			current[publisherID{p.ID, c.keyOf(&p), endpoint, false}] = []string{""}
		}
		if endpoint := serverOf(&p, GroupPrefix, own); endpoint != "" && len(mine) > 0 {
			current[publisherID{p.ID, c.keyOf(&p), endpoint, true}] = mine
		}
	}
	c.senders.setPresent(present)
	c.incoming.stopUnwanted(mine)
	c.dropStaleSubscriptions()
	for _, id := range slices.Collect(maps.Keys(c.publishers)) {
		s := c.publishers[id]
		isUnwanted := !subset(s.subs, current[id]) // the peer is gone, or this node has left a group
		if isUnwanted || s.rights.isOutdated() {
			c.disconnect(context.Background(), id)
		}
	}
	for id, subs := range current {
		if err := c.receive(peers[id.peer], id, subs); err != nil {
			c.log.Warn("cannot receive files from this peer", "peer", id.peer, "endpoint", id.endpoint, "error", err)
		}
	}
}

// subset reports whether a is a subset of b, and b is not empty.
func subset(a, b []string) bool {
	return len(b) > 0 && !slices.ContainsFunc(a, func(s string) bool { return !slices.Contains(b, s) })
}

// disconnect stops receiving from a server.
func (c *Content) disconnect(ctx context.Context, id publisherID) {
	s := c.publishers[id]
	delete(c.publishers, id)
	if s.client == nil {
		return
	}
	c.departing.Store(s.client, true)
	c.working.Go(func() {
		defer c.departing.Delete(s.client)
		if err := s.client.Close(ctx); err != nil {
			c.log.Warn("timed out closing the FILEMQ client", "peer", id.peer, "error", err)
		}
	})
}

// receive starts to receive from a server, or subscribes to more of its directories.
func (c *Content) receive(p zyre.Peer, id publisherID, subs []string) error {
	s := c.publishers[id]
	if s == nil {
		s = &publisher{rights: c.rightsOf(&p)}
		c.publishers[id] = s // even after an error, so that it is tried only once
		client, err := c.connect(&p, id.endpoint, c.notifier(&p))
		if err != nil {
			return err
		}
		s.client = client
	}
	if s.client == nil {
		return nil
	}
	for _, groupDir := range subs {
		if slices.Contains(s.subs, groupDir) {
			continue
		}
		s.subs = append(s.subs, groupDir)
		in := c.inboxOf(s.rights)
		if groupDir != "" {
			in.groupDir = groupDir + "/"
		}
		if err := s.client.Subscribe("/"+groupDir, in); err != nil {
			return err
		}
	}
	return nil
}

// inboxOf returns a peer's view of the inbox for public files.
func (c *Content) inboxOf(r *rights) *inbox {
	p := &r.peer
	in := &inbox{
		Store: c.in, senders: c.senders, sender: r.sender, rights: r,
		incoming: c.incoming, slots: make(chan struct{}, maxIncoming), notify: c.notifier(p),
		updateSlots: make(chan struct{}, maxUpdates),
	}
	if c.opt.Ask != nil {
		in.ask = func(ctx context.Context, want filemq.Entry) bool {
			ev := Event{Peer: p.ID, Name: p.Name, Member: c.memberName(r.key), File: want}
			ev.Group, ev.File.Path = splitPath("/" + want.Path)
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			defer context.AfterFunc(c.ctx, cancel)()
			return c.opt.Ask(ctx, ev)
		}
	}
	return in
}

// senderID returns an identifier of a peer that survives restarts: its authenticated key if it has one,
// and otherwise its name.
func (c *Content) senderID(p *zyre.Peer) string {
	if c.node.Curve() != nil {
		return "key " + p.Headers[zre.KeyHeader]
	}
	return "name " + p.Name
}

func (c *Content) connect(p *zyre.Peer, endpoint string, notify func(filemq.Event)) (*filemq.Client, error) {
	cfg := filemq.ClientConfig{
		Endpoint: endpoint, Name: c.node.ID().String(), Notify: notify, Logger: c.log,
		Curve: c.node.Curve(), Network: c.node.PeerNetwork(p.ID), Links: c.isArchive(),
	}
	hooks.Of(&cfg).IsNotifySafe = true // see watchCallbacks
	hooks.Of(&cfg).Results = verdict.Options{Reports: true, Archive: c.isArchive(), LowPower: hooks.Of(c.node).IsLowPower}
	if cfg.Curve != nil {
		key, err := curve.ParseKey(p.Headers[zre.KeyHeader])
		if err != nil {
			return nil, fmt.Errorf("content: the peer has no valid key: %w", err)
		}
		cfg.PeerKey = key
	}
	return filemq.Connect(cfg)
}

// notifier returns a function that reports events of a peer's files.
func (c *Content) notifier(p *zyre.Peer) func(filemq.Event) {
	kinds := map[filemq.EventKind]Kind{
		filemq.Progress: Progress, filemq.Delivered: Delivered, filemq.Deleted: Retracted, filemq.Failed: Failed, filemq.Refused: Failed,
	}
	id, name := p.ID, p.Name
	key := c.keyOf(p)
	return func(ev filemq.Event) {
		kind, ok := kinds[ev.Kind]
		if !ok {
			return
		}
		out := Event{Kind: kind, Peer: id, Name: name, Member: c.memberName(key), File: ev.Entry, Offset: ev.Offset, Reason: ev.Reason, Err: ev.Err}
		out.Group, out.File.Path = splitPath(ev.Path)
		if kind == Delivered {
			out.Path = filepath.Join(c.opt.Inbox, filepath.FromSlash(strings.TrimPrefix(ev.Path, "/")))
		}
		c.notify(out)
	}
}

// notify reports an event. Without Options.Notify, it logs failures.
func (c *Content) notify(ev Event) {
	switch {
	case c.opt.Notify != nil:
		c.opt.Notify(ev)
	case ev.Kind == Failed:
		c.log.Warn("file transfer failed", "file", ev.File.Path, "peer", cmp.Or(ev.Member, ev.Name), "reason", ev.Reason)
	}
}

// splitPath splits a virtual path into the group that a file is for, and its name.
func splitPath(path string) (group, name string) {
	name = strings.TrimPrefix(path, "/")
	if !isGroupName(name) {
		return "", name
	}
	groupDir, rest, _ := strings.Cut(name, "/")
	return groupOf(groupDir), rest
}
