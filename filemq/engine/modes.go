package engine

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/framing"
)

// A client that sends X-MODES gets Entry.Modes in the header "modes" of each file. If no content
// has to be sent, because the client has the file or the entry is an empty directory, it gets a
// CHEEZBURGER that also has the header "chmod". No other client gets either header.
//
// Every inbox needs modes to keep a private file private. Unless it also preserves them, the client adds X-LIMITS. It
// then gets "chmod" only for private files, and ignores the others from a server that does not know that option.

// maxModes limits the value of the header "modes", in bytes. A longer one is ignored.
const maxModes = 1024

// modesWithGroups is the value of X-MODES. With any other, a server of 0.11.0 leaves out the group IDs.
const modesWithGroups = "2"

// applyModes notes which modes a subscription asks for.
func (c *client) applyModes(m *wire.Msg) {
	_, wantsModes := m.Options.Get(optionModes)
	_, onlyLimits := m.Options.Get(optionLimits)
	c.modes = wantsModes
	c.chmods = wantsModes && !onlyLimits
}

// getsChmod reports whether c wants the modes of an entry whose content it does not need.
func (c *client) getsChmod(e *Entry) bool {
	return c.chmods || (c.modes && framing.IsPrivateFile(e.Modes))
}

func (e *Entry) isDir() bool { return strings.HasSuffix(e.Modes, "/") }

// headersOf returns the headers with which a file is announced to c.
func (c *client) headersOf(e *Entry) wire.Hash {
	h := headersOf(e)
	if c.modes && e.Modes != "" {
		h.Add(headerModes, e.Modes)
	}
	return h
}

// sendModes sends the modes of an entry without content, and reports whether c needs them.
func (s *Server) sendModes(c *client, e *Entry, fx *Effects) bool {
	hasNews := e.Modes != "" || c.archive // A file on Windows has only a time.
	if !c.getsChmod(e) || !hasNews || s.refuses(c, e) {
		return false
	}
	m := wire.Msg{Kind: wire.CHEEZBURGER, Op: wire.Create, Name: e.Path, Sequence: c.sequence, EOF: true, Headers: c.headersOf(e)}
	m.Headers.Add(headerChmod, "1")
	c.sequence++
	s.send(c, m, fx)
	if !c.confirm.pending() {
		c.confirm.last = Entry{} // that file is confirmed, so it cannot fail anymore
	}
	c.confirm.due = c.minCredit > 0
	return true
}

// advanceModes handles a line of the log that changes only modes, and reports whether it has sent them.
func (s *Server) advanceModes(c *client, sub *sub, l *change, fx *Effects) bool {
	_, isBelow := Below(l.file.entry.Path, sub.path)
	isWanted := c.getsChmod(&l.file.entry) && isBelow && !l.superseded()
	if isWanted && s.withholds(c, &Entry{}) {
		// A receiver that reports gets its directories from the roll-out too, so they need not hold back the
		// modes of the files that it has.
		sub.isWithheld = !c.reports || !l.file.entry.isDir()
		return false
	}
	sub.position = l.rev
	return isWanted && s.sendModes(c, &l.file.entry, fx)
}

// receiveModes handles a message with the header "chmod". It reports false if m is something else.
func (c *Client) receiveModes(m *wire.Msg, fx *Effects) bool {
	if _, isModes := m.Headers.Get(headerChmod); !isModes {
		return false
	}
	entry := announced(&m.Headers)
	isWanted := func(w *subscription) bool { return w.preservesModes || framing.IsPrivateFile(entry.Modes) }
	if !slices.ContainsFunc(c.subs, isWanted) {
		return true
	}
	w, name := c.inboxFor(m, fx)
	if w == nil || !isWanted(w) {
		return true
	}
	c.serial++
	a := &incomingFile{serial: c.serial, sub: w.sub, path: m.Name, entry: entry, isModes: true}
	a.entry.Path = name
	c.ending[a.serial] = a
	fx.Keeps = append(fx.Keeps, Keep{Op: KeepModes, Serial: a.serial, Sub: a.sub, Entry: a.entry})
	return true
}

// keptModes handles the result of a KeepModes. Success causes no event, because nothing was delivered.
func (c *Client) keptModes(a *incomingFile, in *Kept, fx *Effects) {
	if in.Err != nil {
		fx.Events = append(fx.Events, Event{Kind: Refused, Link: c.server.link, Path: a.path, Entry: a.entry, Err: in.Err})
	}
}
