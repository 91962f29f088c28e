package engine

import (
	"slices"
	"strconv"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
)

// A server can announce a large file while it is still being hashed, so that clients can start
// downloading pieces. The announcement has the header "early", with an id in place of the digest,
// and is sent to clients whose X-PIECES is 2. It is only an optimization: once the digest is known,
// the file is announced and verified as usual.

// early starts or ends the announcement of a file that is being hashed.
func (s *Server) early(in *Early, fx *Effects) {
	e := in.Entry
	s.reading = slices.DeleteFunc(s.reading, func(f Entry) bool { return f.Path == e.Path })
	if in.Ended || s.cfg.Pieces == 0 || e.Size < s.cfg.PiecesFrom {
		return
	}
	s.reading = append(s.reading, e)
	for _, c := range s.clients {
		for _, sub := range c.subs {
			if s.announceEarly(c, sub, &e, fx) {
				break
			}
		}
	}
}

// announceReading announces the files that are being read to a new subscriber.
func (s *Server) announceReading(c *client, sub *sub, fx *Effects) {
	for i := range s.reading {
		s.announceEarly(c, sub, &s.reading[i], fx)
	}
}

// announceEarly reports whether the subscription is for the file and the client supports
// early announcements.
func (s *Server) announceEarly(c *client, sub *sub, e *Entry, fx *Effects) bool {
	_, below := Below(e.Path, sub.path)
	if isWanted := below && sub.early; !isWanted || s.withholds(c, e) || s.defers(c, e) || s.refuses(c, e) {
		return false
	}
	m := wire.Msg{Kind: wire.CHEEZBURGER, Op: wire.Create, Name: e.Path, Sequence: c.sequence, EOF: true}
	m.Headers = headersOf(&Entry{Size: e.Size, ModTime: e.ModTime})
	m.Headers.Add(headerPieces, strconv.Itoa(int(s.cfg.Pieces)))
	m.Headers.Add(headerEarly, e.SHA256.String())
	c.sequence++
	s.send(c, m, fx)
	return true
}

// receiveEarly handles an early announcement. It reports false if m is something else.
func (c *Client) receiveEarly(m *wire.Msg, fx *Effects) bool {
	id, early := m.Headers.Get(headerEarly)
	if !early {
		return false
	}
	w, name := c.inboxFor(m, fx)
	if w == nil {
		return true
	}
	e, port := announced(&m.Headers), piecesPort(m)
	e.Path = name
	if decode(e.SHA256[:], id); port != 0 && e.Size != Unknown && e.Size <= c.cfg.Limits.File && !e.SHA256.IsZero() {
		fx.Keeps = append(fx.Keeps, Keep{Op: KeepEarly, Sub: w.sub, Entry: e, Pieces: port})
	}
	return true
}
