package content

import (
	"crypto/rand"

	"github.com/zyremesh/go-zyre/content/internal/pieces"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
)

// A large file is sent while it is still being hashed. Receivers that support this request its pieces by
// a random id. Once the digest is known, the file is announced as usual, and receivers verify the data
// that they have.

// earlyFile is the published file that is currently being hashed.
type earlyFile struct {
	filemq.Entry // with the id as its SHA256
}

// readFile announces a large file that the outbox is starting to hash. The outbox calls ended with the
// digest, or with zero if the file changed in the meantime.
func (c *Content) readFile(is filemq.Entry) (ended func(filemq.SHA256)) {
	e := &earlyFile{is}
	rand.Read(e.SHA256[:]) // never fails
	c.mu.Lock()
	c.early = e
	close(c.readsLarge)
	server := c.serverOf(is.Path)
	c.mu.Unlock()
	e.announce(server)
	return func(sha256 filemq.SHA256) {
		if sha256.IsZero() {
			c.host.Withdraw(is.Path, e.SHA256)
		} else {
			c.host.Identify(is.Path, e.SHA256, sha256)
		}
		c.mu.Lock()
		c.early = nil
		c.readsLarge = make(chan struct{})
		server := c.serverOf(is.Path)
		c.mu.Unlock()
		if server != nil {
			server.EndEarly(engine.Join("/", is.Path))
		}
	}
}

// announce announces e to the clients of server. Both e and server may be nil.
func (e *earlyFile) announce(server *filemq.Server) {
	if e != nil && server != nil {
		server.AnnounceEarly(engine.Join("/", e.Path), e.Size, e.ModTime, e.SHA256)
	}
}

// serverOf returns the server of a file, or nil before it runs. The caller must hold mu.
func (c *Content) serverOf(name string) *filemq.Server {
	if isGroupName(name) {
		return c.groups
	}
	return c.server
}

// openEarly opens the file that is being hashed, if its id matches.
func (c *Content) openEarly(name string, id filemq.SHA256) (filemq.Content, bool) {
	c.mu.Lock()
	e := c.early
	c.mu.Unlock()
	if e == nil || e.Path != name || e.SHA256 != id {
		return nil, false
	}
	f, err := c.outbox.get().OpenReading(name)
	return f, err == nil
}

// FetchEarly implements filemq.EarlyFetcher. It defers to Fetch if the user must approve the file, or if
// the inbox may already have it.
func (b *inbox) FetchEarly(want filemq.Entry, from filemq.Origin) {
	name, err := b.name(want.Path)
	if err != nil || b.ask != nil || want.Size < 1 || want.Size > pieces.MaxSize {
		return
	}
	if b.rights.check(name) != nil {
		return // Fetch reports it
	}
	if b.isConsumed(b.incoming.ctx, b.senders.Get(name)) {
		return // if it is that version, no digest would follow to end the download
	}
	if f, err := b.Store.Open(b.incoming.ctx, name); err == nil {
		size := f.Entry().Size
		_ = f.Close() // opened read-only
		if size == want.Size {
			return
		}
	}
	b.incoming.begin(b, name, &want, from)
}

// begin starts to download a file whose digest is not yet known. It replaces an earlier such download
// from the same sender.
func (c *incomingFiles) begin(in *inbox, name string, want *filemq.Entry, from filemq.Origin) {
	if c.countEarly(in.sender) >= maxEarly {
		return // Fetch follows once the digest is known, and applies backpressure.
	}
	a, news := c.find(in, name, want, from, earlyAttempt)
	if news || a.in.sender != in.sender || !a.isEarly() {
		return
	}
	a.stop(errNotWanted)
	c.work.Go(func() {
		<-a.ended
		if c.ctx.Err() == nil {
			c.find(in, name, want, from, earlyAttempt)
		}
	})
}

// maxEarly limits the downloads from one sender that began with an early announcement.
const maxEarly = 64

func (c *incomingFiles) countEarly(sender string) (n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range c.files {
		if a.digest != nil && a.in.sender == sender {
			n++
		}
	}
	return n
}

func (a *incomingFile) isEarly() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.early
}

// is reports whether a is downloading the content of want. For an early file, the same sender's
// announcement supplies the digest. Other senders must wait until known is closed.
func (a *incomingFile) is(want *filemq.Entry, mine bool) (same bool, known <-chan struct{}) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.early && mine && a.want.Size == want.Size && a.ctx.Err() == nil {
		a.want.SHA256 = want.SHA256
		a.want.SHA1 = want.SHA1
		a.want.ModTime = want.ModTime
		a.early = false
		a.want.Modes = want.Modes
		a.digest <- want.SHA256
		close(a.known)
	}
	if a.early {
		return false, a.known
	}
	return a.want.SameContent(want), nil
}
