package zyre

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// authorizer decides who may connect, in either direction. It is nil at a node without
// security.
type authorizer struct {
	cert     *curve.Cert
	secret   *passphrase           // nil: not used
	list     access.Source         // a keyring or a roster; nil: not used
	allowAny bool                  // Security.Allow is AllowAny
	guard    *access.Guard         // has the current content of list
	known    *access.KnownPeers    // nil: not used
	callback func(Candidate) error // nil: not used
	refuse   func(node.Note)       // logs; set before the first connection
	conns    link.Conns            // the connections of all protocols that use config
	// diagnose records the result of a handshake for Diagnose. It is nil at a hub.
	diagnose func(c *link.Candidate, peer ID, err error)

	mu sync.Mutex
	// listed has the keys that were accepted only because they are listed;
	// guarded by mu.
	listed map[curve.Key]bool
}

var (
	errUnlisted = errors.New("its key is not on the list")
	errNoProof  = errors.New("it does not know the passphrase")
)

// config returns the security mechanism of every connection, or nil without security.
func (g *authorizer) config() *link.Curve {
	if g == nil {
		return nil
	}
	roster, _ := g.list.(link.Credentials)
	return &link.Curve{Cert: g.cert, Properties: g.properties, Authorize: g.authorize, Credentials: roster}
}

// setLogger makes g log to notes. Call it before the first connection.
func (g *authorizer) setLogger(notes *logLimiter) {
	g.listed = map[curve.Key]bool{}
	g.guard.SetLogger(notes.log)
	g.refuse = func(note node.Note) { notes.write(&note) }
}

// properties returns this node's proof that it knows the passphrase, for the owner of
// peer.
func (g *authorizer) properties(peer curve.Key, server bool) []link.Property {
	if g.secret == nil {
		return nil
	}
	return g.secret.prove(g.cert.PublicKey(), peer, server)
}

// authorize accepts or rejects one connection.
func (g *authorizer) authorize(c link.Candidate) error {
	g.conns.Add(&c)
	who := Candidate{Key: c.Key, Addr: c.Remote, Accepted: c.Server}
	who.ID, _ = zre.ParseIdentity(c.Identity) // libzmq's ROUTER announces none
	who.Secret = g.secret != nil && g.secret.hasValidProof(&c, g.cert.PublicKey())
	g.lookUp(&who)
	err := g.decide(who)
	if g.diagnose != nil {
		g.diagnose(&c, who.ID, err)
	}
	if err != nil {
		text := "peer refused: not authorized"
		if errors.Is(err, access.ErrOtherKey) {
			text = "peer refused: its ID is known with a different key" // its own text, so that other refusals don't suppress it
		}
		g.refuse(node.Note{
			Peer: who.ID, Text: text, Info: fmt.Sprintf("%s at %s: %v", c.Key, c.Remote, err),
		})
		return err
	}
	return nil
}

// authorizeStream applies the decision of authorize to a stream. proofs is the peer's result of
// streamProofs.
func (g *authorizer) authorizeStream(who Candidate, proofs []byte) error {
	for proof := range slices.Chunk(proofs, curve.ProofSize) {
		if g.secret != nil && g.secret.accepts(proof, who.Key, g.cert.PublicKey(), !who.Accepted) {
			who.Secret = true
		}
	}
	g.lookUp(&who)
	err := g.decide(who)
	if err != nil {
		g.refuse(node.Note{Peer: who.ID, Text: "stream refused: not authorized", Info: fmt.Sprintf("%s at %s: %v", who.Key, who.Addr, err)})
	}
	return err
}

// streamProofs returns the values of properties, concatenated.
func (g *authorizer) streamProofs(peer curve.Key, server bool) (proofs []byte) {
	for _, p := range g.properties(peer, server) {
		proofs = append(proofs, p.Value...)
	}
	return proofs
}

// lookUp sets the fields Listed and Known of who from its other fields.
func (g *authorizer) lookUp(who *Candidate) {
	who.Listed = g.allowAny || g.rememberListed(who.Key, who.Secret)
	first, known := g.known.Find(who.ID)
	who.Known = known && first == who.Key
}

func (g *authorizer) isListed(key curve.Key) bool {
	_, listed := g.guard.Policy().Member(key)
	return listed
}

// rememberListed reports whether key is listed. If its owner depends on that, takeDelisted
// will find the key after any later change.
func (g *authorizer) rememberListed(key curve.Key, knowsSecret bool) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	listed := g.isListed(key)
	if listed && !knowsSecret {
		g.listed[key] = true
	}
	return listed
}

// refusesKey returns an error if the owner of key would be refused in any case, so that
// dialing it is useless. g may be nil.
func (g *authorizer) refusesKey(key curve.Key) error {
	if g == nil || g.secret != nil || g.list == nil || g.isListed(key) {
		return nil
	}
	return errUnlisted
}

func (g *authorizer) decide(who Candidate) error {
	switch {
	case who.Secret || who.Listed:
	case g.list != nil:
		return errUnlisted
	case g.secret != nil:
		return errNoProof
	}
	if g.callback != nil {
		if err := g.callback(who); err != nil {
			return err
		}
	}
	return g.known.Check(who.ID, who.Key)
}

// entered handles an Enter event. g may be nil.
func (g *authorizer) entered(ev *Event) {
	if g != nil {
		g.known.Entered(ev.Peer, ev.Name)
	}
}

// otherKey returns the number of connections that were refused because Security.Known has
// their ID with another key. g may be nil.
func (g *authorizer) otherKey() uint64 {
	if g == nil {
		return 0
	}
	return g.known.Refused()
}

// admit accepts or rejects a connection that has finished its handshake: its ID may have been
// claimed since authorize. If the error is nil, the caller must call release later. g may be nil.
func (g *authorizer) admit(conn *link.Conn) error {
	if g == nil {
		return nil
	}
	id, _ := zre.ParseIdentity(conn.PeerIdentity()) // zero: libzmq's ROUTER sends none
	return g.known.Claim(id, conn.PeerKey())
}

// release forgets an admitted connection that has ended. g may be nil.
func (g *authorizer) release(conn *link.Conn) {
	if g == nil {
		return
	}
	id, _ := zre.ParseIdentity(conn.PeerIdentity())
	g.known.Release(id, conn.PeerKey())
}

// takeDelisted returns the accepted keys that are no longer listed, and forgets them.
func (g *authorizer) takeDelisted() []curve.Key {
	g.mu.Lock()
	defer g.mu.Unlock()
	var gone []curve.Key
	for key := range g.listed {
		if !g.isListed(key) {
			gone = append(gone, key)
			delete(g.listed, key)
		}
	}
	return gone
}

// Revoke closes all connections that authenticated with key, and reports an Exit with
// ReasonRevoked. This includes streams, the connections that this node relays, and the
// other protocols that use Node.Curve: gossip, file transfer and logging. To keep the
// peer from reconnecting, first remove its key from the allow list, or reject it in
// Security.Authorize. Revoke does nothing without Config.Security.
func (n *Node) Revoke(key curve.Key) {
	if n.auth == nil {
		return
	}
	n.mu.Lock()
	defer n.unlock()
	n.stepLocked(&node.Revoked{Key: key})
	n.auth.conns.Close(key)
	n.mu.paths.forwarded.revoke(key)
	if n.mu.streams != nil {
		n.mu.streams.Revoke(key)
	}
}
