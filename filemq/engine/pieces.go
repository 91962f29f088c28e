package engine

import (
	"strconv"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// Clients can download large files in pieces from several peers, over separate connections. The
// server then only announces the file, in an empty CHEEZBURGER whose "pieces" header contains the
// port to try first. The client reports success or failure in an ICANHAZ without RESYNC, which the
// server does not answer.

// reasonNotStored begins the reason for a failure that a client reports.
const reasonNotStored = "the client did not store the file"

// announcePieces announces a file to a client that gets it in pieces.
func (s *Server) announcePieces(c *client, f *file, fx *Effects) {
	e := &f.entry
	m := wire.Msg{Kind: wire.CHEEZBURGER, Op: wire.Create, Name: e.Path, Sequence: c.sequence, EOF: true, Headers: c.headersOf(e)}
	m.Headers.Add(headerPieces, strconv.Itoa(int(s.cfg.Pieces)))
	c.requestResult(&m.Headers, f.rev)
	if e.Size < s.cfg.PiecesFrom {
		m.Headers.Add(headerDelta, "1")
	}
	c.sequence++
	s.send(c, m, fx)
	if c.inPieces == nil {
		c.inPieces = map[string]SHA256{}
	}
	c.inPieces[e.Path] = e.SHA256
}

// fetched handles a client's report on announced files.
func (s *Server) fetched(c *client, records []byte, report *wire.Msg, fx *Effects) {
	for {
		h, rest, ok := parseHeldFile(records)
		if !ok {
			return
		}
		records = rest
		sha256, inPieces := c.inPieces[h.path]
		if !inPieces && !h.complete {
			s.notStored(c, &h, report, fx)
		}
		if !inPieces || sha256 != h.sha256 {
			continue // the file has changed since
		}
		delete(c.inPieces, h.path)
		f := s.tree.byPath[h.path]
		if f == nil || f.entry.SHA256 != h.sha256 {
			continue
		}
		ev := Event{Kind: Sent, Path: h.path, Entry: f.entry, Offset: min(h.bytes, f.entry.Size)}
		if h.complete {
			s.stats.Sent++
			s.observe(c, f.fact(verdict.Stored))
			if f.modesRev != 0 { // they may have changed during the download
				s.sendModes(c, &f.entry, fx)
			}
		} else {
			ev.Kind = Failed
			ev.Err = s.observeFailure(c, f, report)
		}
		c.emit(ev, fx)
	}
}

// notStored handles a client's report that it has dropped a file that the server sent itself.
func (s *Server) notStored(c *client, h *heldFile, report *wire.Msg, fx *Effects) {
	f := s.tree.byPath[h.path]
	if f == nil || f.entry.Deleted || f.entry.SHA256 != h.sha256 {
		return
	}
	if c.cur != nil && c.cur.entry.Path == h.path && c.cur.entry.SHA256 == h.sha256 {
		c.cur.dropped = true
	}
	c.emit(Event{Kind: Failed, Path: h.path, Entry: f.entry, Err: s.observeFailure(c, f, report)}, fx)
}

// piecesPort returns the port for the pieces of a file, or 0 if the server sends the file
// itself.
func piecesPort(m *wire.Msg) uint16 {
	value, _ := m.Headers.Get(headerPieces)
	port, err := strconv.ParseUint(short(value), 10, 16)
	if err != nil || len(m.Chunk) > 0 {
		return 0
	}
	return uint16(port)
}

// fetch starts to download a file in pieces.
func (c *Client) fetch(w *subscription, name string, port uint16, m *wire.Msg, fx *Effects) {
	e := announced(&m.Headers)
	e.Path = name
	c.serial++
	a := &incomingFile{serial: c.serial, sub: w.sub, path: m.Name, entry: e, link: c.server.link, request: c.resultRequestOf(m)}
	_, a.delta = m.Headers.Get(headerDelta)
	switch {
	case e.Size == Unknown || e.SHA256.IsZero():
		c.stats.Ignored++
		fx.note("file ignored: it was announced without size or digest", m.Name)
	case e.Size > c.cfg.Limits.File:
		c.report(a, &Kept{Err: c.tooLarge(m.Name, e, fx)}, fx)
	case a.delta && w.plain:
		c.askWhole(a, fx)
	default:
		c.ending[a.serial] = a
		fx.Keeps = append(fx.Keeps, Keep{Op: KeepFetch, Serial: a.serial, Sub: w.sub, Entry: e, Pieces: port})
	}
}

// fetched handles the result of a download in pieces, and reports whether to emit an event.
func (c *Client) fetched(now mono.Time, a *incomingFile, in *Kept, fx *Effects) bool {
	if in.Ended {
		return false
	}
	a.from = in.From
	c.stats.Resumed += uint64(in.From)
	if in.Plain {
		c.subs[a.sub].plain = true
	}
	c.server.sent = now
	if a.delta && in.Err != nil && !in.Never {
		c.askWhole(a, fx)
		return false
	}
	c.report(a, in, fx)
	return true
}

// isOpen reports whether a link is still the connection to the server.
func (c *Client) isOpen(l Link) bool {
	return !c.hasLeft && c.server.state == open && c.server.link == l
}

// report informs the server that a file is complete, or has failed.
func (c *Client) report(a *incomingFile, result *Kept, fx *Effects) {
	if !c.isOpen(a.link) {
		return
	}
	h := heldFile{complete: result.Err == nil, sha256: a.entry.SHA256, bytes: a.from, path: a.path}
	m := wire.Msg{Kind: wire.ICANHAZ, Path: a.path}
	m.Options.Add(optionHeld, string(h.append(nil)))
	if !h.complete && a.request.link == a.link {
		addCause(&m, result)
	}
	fx.Sends = append(fx.Sends, Send{Link: a.link, Msg: m})
}

// fetching reports the progress of a file.
func (c *Client) fetching(in *Fetching, fx *Effects) {
	if a := c.ending[in.Serial]; a != nil {
		a.at = in.Bytes
		fx.Events = append(fx.Events, Event{Kind: Progress, Link: a.link, Path: a.path, Entry: a.entry, Offset: a.at})
	}
}
