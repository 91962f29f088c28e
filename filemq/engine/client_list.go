package engine

import (
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// A list of files that does not fit into one ICANHAZ is sent in several, all but the last with X-MORE. The
// server asks for each further part. One that ignores the option, or has no room, accepts the subscription instead.

// maxListBytes keeps an ICANHAZ, with its options and its last name, within the 16 MiB that our servers accept.
const maxListBytes = 16<<20 - 64<<10

func (in *Prepared) hasFiles() bool { return len(in.Begun)+len(in.Files) > 0 }

// moveList moves files from in to m, until they exceed limit bytes. RFC 35, "The ICANHAZ Command": names in the
// cache are below the path. Names that are too long for the cache go into X-HELD, as do incomplete files.
func (w *subscription) moveList(m *wire.Msg, in *Prepared, limit int) {
	var held []byte
	limit = max(limit, m.Cache.Size()) // every part lists something
	hasRoom := func() bool { return m.Cache.Size()+len(held) <= limit }
	for ; len(in.Begun) > 0 && hasRoom(); in.Begun = in.Begun[1:] {
		b := &in.Begun[0]
		for _, path := range w.paths(b.Entry.Path) {
			h := heldFile{sha256: b.Entry.SHA256, bytes: b.Bytes, path: path}
			held = h.append(held)
		}
	}
	for ; len(in.Files) > 0; in.Files = in.Files[1:] {
		e := &in.Files[0]
		if e.Deleted {
			continue
		}
		if !hasRoom() {
			break
		}
		for _, path := range w.paths(e.Path) {
			name, _ := Below(path, w.path)
			if path == w.path {
				name = path
			}
			if len(name) <= 255 && !e.SHA1.IsZero() {
				m.Cache.Add(name, e.SHA1.String())
				continue
			}
			h := heldFile{complete: true, sha256: e.SHA256, bytes: e.Size, path: path}
			held = h.append(held)
		}
	}
	if len(held) > 0 {
		m.Options.Add(optionHeld, string(held))
	}
	if in.hasFiles() {
		m.Options.Add(optionMore, "1")
	}
}

// paths returns the virtual paths that a name in the inbox may have: the subscription may
// be for a file, or for a directory with a file of the same name.
func (w *subscription) paths(name string) []string {
	if own, ok := Below(w.path, w.path); ok && own == name {
		return []string{w.path, Join(w.path, name)}
	}
	return []string{Join(w.path, name)}
}

// sendList sends an ICANHAZ of the pending subscription.
func (c *Client) sendList(now mono.Time, m wire.Msg, fx *Effects) {
	c.server.pendingKiB = m.Size() >> 10
	c.server.flow.askedAt = now
	c.send(now, m, fx)
}

// receiveMore reports whether m asks for the next part of the list, and sends that.
func (c *Client) receiveMore(now mono.Time, m *wire.Msg, fx *Effects) bool {
	_, isRequest := m.Headers.Get(headerMore)
	if s := &c.server; isRequest && s.unlisted.hasFiles() {
		c.sendList(now, c.subscribeMsg(s.pendingSub, &s.unlisted), fx)
	}
	return isRequest
}
