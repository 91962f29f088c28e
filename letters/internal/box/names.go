package box

import (
	"cmp"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// maxNames limits the names that a box remembers, because peers choose them.
	maxNames = 10_000
	// connectGrace is how long after opening the box a name stays with a peer that has not connected yet.
	connectGrace = 500 * time.Millisecond
)

// A Rank is the capability that a peer has shown. Many commands run under the same user's name, and
// that name resolves to the peer with the highest rank.
type Rank int

// Ranks. Their values are stored in the file.
const (
	Present      Rank = iota // It was connected.
	Serves                   // It offered a service.
	HasBox                   // It sent a letter.
	TakesLetters             // It offered the service inbox.
)

// A Name maps a name to a peer.
type Name struct {
	Name   string
	Peer   zre.ID // zero if the name is to be forgotten
	Rank   Rank
	Former zre.ID // the peer with a box that had the name before, or zero
	Owner  string // the member to be stored as the owner of Peer, or ""
}

// names maps names to peers, even while the peers are offline.
type names struct {
	known   map[string]*knownName
	learned int                 // counts the additions to known
	peers   map[zre.ID]*claim   // the connected peers
	claims  map[string][]*claim // the connected peers by name, in order of arrival
	open    map[string]bool     // names whose claims have changed
	unsaved map[string]Name
}

type knownName struct {
	Name
	order int
}

// A claim is a peer's use of a name.
type claim struct {
	Name
	key    curve.Key
	warned bool // the name conflict has been reported
	// replaces is the holder of the name that was found dead while this peer answered, or zero.
	replaces zre.ID
}

func newNames(stored []Name) names {
	n := names{
		known:   map[string]*knownName{},
		peers:   map[zre.ID]*claim{},
		claims:  map[string][]*claim{},
		open:    map[string]bool{},
		unsaved: map[string]Name{},
	}
	for _, name := range stored {
		n.learn(name)
	}
	return n
}

func (n *names) learn(name Name) {
	n.learned++
	n.known[name.Name] = &knownName{name, n.learned}
}

func (n *names) entered(id zre.ID, name string, key curve.Key) {
	c := &claim{Name: Name{Name: name, Peer: id}, key: key}
	n.peers[id] = c
	n.claims[name] = append(n.claims[name], c)
	n.open[name] = true
}

func (n *names) shows(id zre.ID, rank Rank) {
	if c := n.peers[id]; c != nil && rank > c.Rank {
		c.Rank = rank
		n.open[c.Name.Name] = true
	}
}

// exited keeps a peer's claim until the next poll, so that even a brief connection is recorded.
func (n *names) exited(id zre.ID) {
	c := n.peers[id]
	if c == nil {
		return
	}
	delete(n.peers, id)
	n.open[c.Name.Name] = true
	if tooMany := len(n.open) > maxNames || len(n.claims[c.Name.Name]) > maxNames; tooMany {
		n.dropGone(c.Name.Name)
	}
}

// Replaced reports that the holder of a name, from a Namesake report, has stopped answering while its
// rival answers. The rival gets the name without waiting for the holder's session to expire.
func (e *Engine) Replaced(now mono.Time, holder, rival zre.ID) {
	if c := e.names.peers[rival]; c != nil {
		c.replaces = holder
		e.names.open[c.Name.Name] = true
		e.upkeep.nextPoll = now
	}
}

// of returns the name of a connected peer, or "".
func (n *names) of(id zre.ID) string {
	if c := n.peers[id]; c != nil {
		return c.Name.Name
	}
	return ""
}

func (n *names) isConnected(c *claim) bool { return n.peers[c.Peer] == c }

// dropGone removes the claims that exited peers have on a name.
func (n *names) dropGone(name string) {
	n.claims[name] = slices.DeleteFunc(n.claims[name], func(c *claim) bool { return !n.isConnected(c) })
	if len(n.claims[name]) == 0 {
		delete(n.claims, name)
		delete(n.open, name)
	}
}

// pendingNames resolves the names whose claims have changed, and returns the changes that are not saved
// yet.
func (e *Engine) pendingNames(now mono.Time) []Name {
	n := &e.names
	var open []string
	for name := range n.open { // in any order
		open = append(open, name)
	}
	slices.Sort(open)
	for _, name := range open {
		if e.decide(now, name) {
			delete(n.open, name)
			n.dropGone(name)
		}
	}
	n.trim()
	e.trimOwners()
	var changes []Name
	for _, name := range n.unsaved { // in any order
		changes = append(changes, name)
	}
	order.Sort(changes, func(a, b Name) int { return cmp.Compare(a.Name, b.Name) })
	return changes
}

// decide assigns a name to the best claim. It reports false if it is too early to decide.
func (e *Engine) decide(now mono.Time, name string) bool {
	n := &e.names
	var old Name
	if k := n.known[name]; k != nil {
		old = k.Name
	}
	claims := slices.DeleteFunc(slices.Clone(n.claims[name]), func(c *claim) bool { return e.identities.isImpostor(c.Peer, c.key) })
	best := n.best(name, old, claims)
	if best.Peer != old.Peer && !old.Peer.IsZero() {
		if met := mono.Time(connectGrace); now < met {
			e.upkeep.nextPoll = e.upkeep.nextPoll.Min(met)
			return false
		}
		if old.Rank >= HasBox {
			best.Former = old.Peer
			e.report(Report{Kind: NewID, Text: name, Peer: best.Peer, Former: old.Peer})
		}
	}
	if i := slices.IndexFunc(claims, func(c *claim) bool { return c.Peer == best.Peer }); i >= 0 {
		best.Owner = e.identities.adopt(best.Peer, claims[i].key)
	}
	if best != old {
		n.learn(best)
		n.unsaved[name] = best
	}
	for _, c := range claims {
		isRival := c.Rank == TakesLetters && c.Peer != best.Peer && n.isConnected(c)
		if isRival && !c.warned {
			c.warned = true
			e.report(Report{Kind: Namesake, Text: name, Peer: c.Peer, Former: best.Peer})
		}
	}
	return true
}

// best returns the new mapping for a name whose current mapping is old. The highest rank wins. Among
// equal ranks, the first connected peer wins, or the last one seen if none is connected.
func (n *names) best(name string, old Name, claims []*claim) Name {
	best := old
	for _, c := range claims {
		if c.Peer == old.Peer {
			best.Rank = max(best.Rank, c.Rank)
		}
	}
	for _, c := range claims {
		holder := n.peers[best.Peer]
		holderIsConnected := holder != nil && holder.Name.Name == name
		isVacant := !holderIsConnected || c.replaces == best.Peer
		winsTie := c.Rank == best.Rank && isVacant
		wins := c.Rank > best.Rank || winsTie
		if wins && c.Peer != best.Peer {
			best = c.Name
		}
	}
	return best
}

// trim evicts names once there are too many, by lowest rank and then by age.
func (n *names) trim() {
	if len(n.known) <= maxNames {
		return
	}
	all := make([]*knownName, 0, len(n.known))
	for _, k := range n.known { // in any order
		all = append(all, k)
	}
	slices.SortFunc(all, func(a, b *knownName) int { return cmp.Or(cmp.Compare(a.Rank, b.Rank), cmp.Compare(a.order, b.order)) })
	for _, k := range all[:len(all)-maxNames*9/10] {
		name := k.Name.Name
		delete(n.known, name)
		n.unsaved[name] = Name{Name: name}
		if len(n.unsaved) > 2*maxNames {
			delete(n.unsaved, name) // The file is not writable. It is trimmed when it is next opened.
		}
	}
}

func (n *names) written(changes []Name) {
	for _, name := range changes {
		delete(n.unsaved, name.Name)
	}
}
