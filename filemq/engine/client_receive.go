package engine

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// incomingFile is a file that is being received, or a deletion in progress.
type incomingFile struct {
	serial  uint64
	sub     int
	path    string // virtual
	entry   Entry  // as announced; its Path is the name in the inbox
	from    int64  // offset at which this transfer began
	at      int64  // number of bytes that have arrived
	skip    bool   // the file is no longer wanted; the rest is dropped
	link    Link   // for a file in pieces: the connection that announced it
	delta   bool   // for a file in pieces: the server can send it whole on request
	isModes bool   // only the modes of entry are applied
	request resultRequest
}

// finished is the last file that has ended.
type finished struct {
	path string
	size int64
}

// receiveChunk handles a part of a file, or a deletion.
func (c *Client) receiveChunk(now mono.Time, m *wire.Msg, fx *Effects) {
	c.stats.Bytes += uint64(len(m.Chunk))
	c.server.flow.arrived(now, len(m.Chunk))
	c.server.flow.windowed = c.server.flow.windowed || m.Headers.Len() > 0
	c.grantMore(now, len(m.Chunk), fx)
	if c.receiveEarly(m, fx) || c.receiveModes(m, fx) {
		return
	}
	if c.incoming != nil && c.incoming.path != m.Name {
		// C sends one file after the other. A server that starts the next file early has
		// stopped this one.
		c.suspendFile(fx)
	}
	announcesFile := m.Headers.Len() > 0 && !isAbort(m)
	if c.incoming == nil || m.Op == wire.Delete || announcesFile {
		w, name := c.inboxFor(m, fx)
		if w == nil {
			return
		}
		if m.Op == wire.Delete {
			c.remove(w, name, m.Name, fx)
			return
		}
		if c.incoming == nil && m.Name == c.last.path && len(m.Chunk) == 0 && m.Offset == uint64(c.last.size) && m.Headers.Len() == 0 {
			return // the end was sent twice: with eof, and without content
		}
		c.suspendFile(fx)
		if port := piecesPort(m); port != 0 {
			c.fetch(w, name, port, m, fx)
			return
		}
		c.startFile(now, w, name, m, fx)
	}
	c.receivePiece(now, m, fx)
}

func isAbort(m *wire.Msg) bool {
	_, yes := m.Headers.Get(headerAbort)
	return yes
}

// grantMore replenishes the credit for received bytes, because a server may cap its credit. A
// server with a very low cap is granted more when it goes silent.
func (c *Client) grantMore(now mono.Time, n int, fx *Effects) {
	c.server.arrived += uint64(n)
	if c.server.arrived >= moreCredit && !c.server.flow.windowed {
		c.grant(now, fx)
	}
}

func (c *Client) grant(now mono.Time, fx *Effects) {
	if due := c.server.flow.creditDue(0); c.server.flow.windowed && due > 0 {
		c.sendCredit(now, due, fx)
		return
	}
	if c.server.granted && c.server.arrived > 0 {
		c.send(now, wire.Msg{Kind: wire.NOM, Credit: c.server.arrived}, fx)
		c.server.arrived = 0
	}
}

// inboxFor returns the subscription of a file, and its name in the inbox. A C server also
// sends changes outside the subscriptions.
func (c *Client) inboxFor(m *wire.Msg, fx *Effects) (*subscription, string) {
	for _, w := range c.subs {
		name, ok := Below(m.Name, w.path)
		if !ok {
			continue
		}
		why := CheckPath(m.Name)
		if why == nil && strings.HasSuffix(name, ".ln") && !c.cfg.Links {
			why = errors.New("a C server announced it as a link")
		}
		if why == nil {
			return w, name
		}
		c.reportRefusal(m, why, fx)
		if c.last.path != m.Name {
			c.last = finished{path: m.Name, size: -1} // report it only once
			fx.Events = append(fx.Events, Event{Kind: Refused, Link: c.server.link, Path: m.Name, Err: why})
		}
		break
	}
	c.stats.Ignored++
	return nil, ""
}

// startFile starts or resumes a file.
func (c *Client) startFile(now mono.Time, w *subscription, name string, m *wire.Msg, fx *Effects) {
	c.serial++
	e := announced(&m.Headers)
	e.Path = name
	c.incoming = &incomingFile{serial: c.serial, sub: w.sub, path: m.Name, entry: e, request: c.resultRequestOf(m)}
	c.last = finished{}
	held := int64(0)
	if i := slices.IndexFunc(w.partials, func(h Held) bool { return h.Entry.SameContent(&e) && h.Entry.Path == name }); i >= 0 {
		held = w.partials[i].Bytes
	}
	switch {
	case m.Offset > uint64(held):
		c.incoming.skip = true
		c.fileFailed(now, c.incoming, fmt.Errorf("the file starts at byte %d, expected %d", m.Offset, held), fx)
		return
	case e.Size > c.cfg.Limits.File:
		c.incoming.skip = true
		c.reportRefusal(m, c.tooLarge(m.Name, e, fx), fx)
		return
	}
	c.incoming.from = int64(m.Offset)
	c.incoming.at = int64(m.Offset)
	c.stats.Resumed += m.Offset
	fx.Keeps = append(fx.Keeps, Keep{Op: KeepBegin, Serial: c.incoming.serial, Sub: w.sub, Entry: e})
}

// tooLarge refuses a file, and returns the reason.
func (c *Client) tooLarge(path string, e Entry, fx *Effects) error {
	why := fmt.Errorf("the size of %d bytes exceeds the limit of %d", e.Size, c.cfg.Limits.File)
	fx.Events = append(fx.Events, Event{Kind: Refused, Link: c.server.link, Path: path, Entry: e, Err: why})
	return why
}

// receivePiece handles a chunk of the incoming file. As in C, an empty chunk ends the file
// regardless of its eof flag.
func (c *Client) receivePiece(now mono.Time, m *wire.Msg, fx *Effects) {
	cur := c.incoming
	if !cur.skip {
		c.write(now, cur, m, fx)
	}
	if len(m.Chunk) > 0 && !m.EOF {
		return
	}
	c.incoming = nil
	c.last = finished{path: cur.path, size: cur.at}
	switch {
	case cur.skip:
	case isAbort(m):
		// The server could not read the whole file, which is not a protocol error.
		fx.Keeps = append(fx.Keeps, Keep{Op: KeepStop, Serial: cur.serial, Sub: cur.sub})
	default:
		cur.entry.Size = cur.at
		c.ending[cur.serial] = cur
		fx.Keeps = append(fx.Keeps, Keep{Op: KeepCommit, Serial: cur.serial, Sub: cur.sub, Entry: cur.entry})
	}
}

// write checks a part of a file and writes it.
func (c *Client) write(now mono.Time, cur *incomingFile, m *wire.Msg, fx *Effects) {
	n := int64(len(m.Chunk))
	limit := c.cfg.Limits.File
	if cur.entry.Size != Unknown {
		limit = cur.entry.Size
	}
	at := int64(min(m.Offset, math.MaxInt64-uint64(n)))
	switch {
	case n > 0 && at < cur.at && at+n <= cur.at:
		return // a C server without credit repeats its last message
	case at != cur.at:
		c.abandonFile(now, cur, fmt.Errorf("the file continues at byte %d, expected %d", m.Offset, cur.at), fx)
	case n > limit-at:
		c.abandonFile(now, cur, fmt.Errorf("the file is longer than %d bytes", limit), fx)
	case m.EOF || n == 0:
		if cur.entry.Size != Unknown && at+n != cur.entry.Size && !isAbort(m) {
			c.abandonFile(now, cur, fmt.Errorf("the file ends at byte %d of %d", at+n, cur.entry.Size), fx)
			return
		}
		fallthrough
	default:
		cur.at += n
		if n == 0 {
			return
		}
		fx.Keeps = append(fx.Keeps, Keep{Op: KeepWrite, Serial: cur.serial, Sub: cur.sub, Offset: at, Data: m.Chunk})
		fx.Events = append(fx.Events, Event{Kind: Progress, Link: c.server.link, Path: cur.path, Entry: cur.entry, Offset: cur.at})
	}
}

// abandonFile drops the incoming file, because the server sends inconsistent data.
func (c *Client) abandonFile(now mono.Time, cur *incomingFile, why error, fx *Effects) {
	cur.skip = true
	fx.Keeps = append(fx.Keeps, Keep{Op: KeepDiscard, Serial: cur.serial, Sub: cur.sub})
	c.fileFailed(now, cur, why, fx)
}

// fileFailed reports that a file has failed, and schedules another request.
func (c *Client) fileFailed(now mono.Time, a *incomingFile, why error, fx *Effects) {
	c.stats.Failed++
	fx.Events = append(fx.Events, Event{Kind: Failed, Link: c.server.link, Path: a.path, Entry: a.entry, Offset: a.at, Err: why})
	c.repair(now, c.subs[a.sub])
}

// remove performs a deletion. It ignores the offset and the chunk, in which C leaves stale values.
func (c *Client) remove(w *subscription, name, path string, fx *Effects) {
	if c.incoming != nil && !c.incoming.skip {
		fx.Keeps = append(fx.Keeps, Keep{Op: KeepDiscard, Serial: c.incoming.serial, Sub: c.incoming.sub})
	}
	c.incoming = nil
	c.last = finished{}
	c.serial++
	a := &incomingFile{serial: c.serial, sub: w.sub, path: path, entry: Entry{Path: name, Deleted: true}}
	c.ending[a.serial] = a
	fx.Keeps = append(fx.Keeps, Keep{Op: KeepDelete, Serial: a.serial, Sub: a.sub, Entry: a.entry})
}

// kept handles the result of an inbox.
func (c *Client) kept(now mono.Time, in *Kept, fx *Effects) {
	a := c.ending[in.Serial]
	switch {
	case a == nil && c.incoming != nil && c.incoming.serial == in.Serial && !c.incoming.skip:
		c.incoming.skip = true
		c.commitFailed(now, c.incoming, in, fx)
		return
	case a == nil:
		return
	}
	delete(c.ending, in.Serial)
	if a.isModes {
		c.keptModes(a, in, fx)
		return
	}
	if a.link != 0 && !c.fetched(now, a, in, fx) {
		return
	}
	ev := Event{Link: c.server.link, Path: a.path, Entry: a.entry, Offset: a.from}
	switch {
	case in.Err != nil:
		c.commitFailed(now, a, in, fx)
		return
	case a.entry.Deleted:
		c.stats.Deleted++
		ev.Kind = Deleted
	default:
		c.stats.Delivered++
		c.noteStored(now, a)
		ev.Kind = Delivered
		ev.Entry = in.Entry
	}
	fx.Events = append(fx.Events, ev)
}

// commitFailed handles a file that the inbox rejects, temporarily or permanently.
func (c *Client) commitFailed(now mono.Time, a *incomingFile, in *Kept, fx *Effects) {
	if a.link == 0 && !a.entry.SHA256.IsZero() { // only servers of this library send that digest
		c.report(&incomingFile{link: c.server.link, path: a.path, entry: a.entry, request: a.request}, in, fx)
	}
	if !in.Never {
		c.fileFailed(now, a, in.Err, fx)
		return
	}
	fx.Events = append(fx.Events, Event{Kind: Refused, Link: c.server.link, Path: a.path, Entry: a.entry, Err: in.Err})
}
