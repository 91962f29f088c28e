package zyre

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// SwimConfig configures discovery with the SWIM protocol. A member that knows the
// address of one other member discovers all of them, across subnets and data centers.
//
//	import "github.com/zyremesh/go-zyre/gossip/swim"
//
//	zyre.Config{Swim: &zyre.SwimConfig{Driver: swim.Driver, Seeds: []string{"10.0.0.5:7946"}}}
type SwimConfig struct {
	// Driver must be swim.Driver from package gossip/swim. This keeps the SWIM library
	// out of programs that do not import that package.
	Driver SwimDriver
	// Bind is the TCP and UDP address on which SWIM listens, as host:port. It defaults
	// to port 7946 on all addresses or, if Config.Interface selects interfaces, on one of
	// their addresses. Port 0 selects a free port: see Node.SwimAddr.
	Bind string
	// Advertise is the address announced to other members, if it differs from Bind.
	Advertise string
	// Seeds lists members to join, as host:port or host. The port defaults to that of Bind, or
	// 7946. The node retries until a seed answers, and contacts the seeds again whenever it
	// has lost members. It resolves host names on every attempt. Seeds that are down, or that
	// refer to this node, are harmless. A node without seeds waits for others to join it.
	Seeds []string
	// Key encrypts SWIM traffic. It must be 16, 24 or 32 bytes long, and the same on
	// all members. By default it is derived from Security.Secret. If Key is empty and
	// Security has no Secret, Start returns an error. If Key is empty and Security is
	// nil, SWIM is not encrypted and anyone can join.
	Key []byte
	// WAN increases the timeouts after which SWIM declares a member dead. Set it on all
	// members if the latency between them is tens of milliseconds or more.
	WAN bool
}

// Format implements fmt.Formatter. For every verb, it prints all fields except Driver,
// and shows only whether Key is set.
func (c SwimConfig) Format(f fmt.State, _ rune) {
	key := "no key"
	if len(c.Key) > 0 {
		key = "a key"
	}
	_, _ = fmt.Fprintf(f, "{bind %q, advertise %q, seeds %q, %s, WAN %t}", c.Bind, c.Advertise, c.Seeds, key, c.WAN)
}

// String returns the same text as Format.
func (c SwimConfig) String() string { return fmt.Sprint(c) }

// LogValue implements slog.LogValuer, with the same text as Format.
func (c SwimConfig) LogValue() slog.Value { return slog.StringValue(c.String()) }

// SwimDriver starts SWIM for a node. Package gossip/swim implements it.
type SwimDriver interface {
	// StartSwim starts SWIM. It must not keep references to cfg. If StartSwim fails, [Start]
	// returns the error.
	StartSwim(cfg *SwimConfig, self SwimSelf, h SwimHandler) (Swim, error)
}

// Swim is a running instance of SWIM.
type Swim interface {
	// Update announces a change of this node to other members. It does not block.
	Update(self SwimSelf)
	// Addr returns where members reach this node, or the zero AddrPort if SWIM is not listening.
	Addr() netip.AddrPort
	// Members returns the number of members, including this node.
	Members() int
	// Stats returns the counters.
	Stats() SwimStats
	// Seeds returns the state of each of SwimConfig.Seeds.
	Seeds() []SeedReport
	// Leave begins to leave the cluster, and does not block. If atOnce is true, SWIM
	// stops without notifying other members, even if a graceful leave is in progress.
	Leave(atOnce bool)
	// Wait blocks until SWIM has stopped, which is at most a second after Leave.
	Wait()
}

// SwimStats contains the counters of SWIM.
type SwimStats struct {
	Found uint64 // nodes that members announced when they joined, reconnected or changed
	// Refused counts rejected SWIM members. A member is rejected if it does not announce a ZRE
	// node, if its node belongs to another cluster, or if the limit of 8192 members has been
	// reached.
	Refused uint64
	// BadKey counts packets and connections that were refused because they are
	// not encrypted with SwimConfig.Key, or are encrypted although there is no
	// key.
	BadKey uint64
}

// SwimSelf is the information that SWIM announces about this node.
type SwimSelf struct {
	SwimMember
	// Local is the address of this host that members should use. It is invalid while
	// the host has none. If Alone is set, SWIM listens only on this address.
	Local netip.Addr
	Alone bool
}

// SwimMember is the information that a SWIM member announces about its node.
type SwimMember struct {
	ID        ID
	Endpoints []string // tcp://host:port
	Key       string   // public key in Z85; empty: none
	Cluster   string
}

// SwimHandler is notified of the members that SWIM discovers. A driver may call it from any
// goroutine and while holding locks, so the handler must not call the driver. Calls for the same
// member are made in order.
type SwimHandler interface {
	// Found reports a member that has joined or changed. If gone is true, the
	// member has left or failed.
	Found(m SwimMember, gone bool)
	// Note reports a message for the log. text is a constant, and info contains the
	// details.
	Note(text, info string)
}

// swimState connects a node with SWIM.
type swimState struct {
	swim     Swim
	lastSent SwimSelf // the last announcement; guarded by Node.mu
}

// swimPurpose is the purpose for which the key of SWIM is derived. It never changes,
// because members of all versions need the same key.
const swimPurpose = "key of SWIM, version 1"

// checkSwim checks Config.Swim. Call it after secure.
func (s *settings) checkSwim(cfg *Config) error {
	if cfg.Swim == nil {
		return nil
	}
	if cfg.Swim.Driver == nil {
		return errors.New("zyre: Config.Swim.Driver is nil: expected swim.Driver of github.com/zyremesh/go-zyre/gossip/swim")
	}
	if n := len(cfg.Swim.Key); n != 0 && n != 16 && n != 24 && n != 32 {
		return configError("Swim.Key", fmt.Sprintf("%d bytes long", n), "16, 24 or 32")
	}
	if d, ok := cfg.Swim.Driver.(interface{ CheckSwim(*SwimConfig) error }); ok {
		if err := d.CheckSwim(cfg.Swim); err != nil {
			return err
		}
	}
	swim := *cfg.Swim
	switch {
	case len(swim.Key) > 0 || s.auth == nil:
	case s.auth.secret == nil:
		return &ConfigError{"Swim.Key", errors.New("is empty, and there is no passphrase to derive it from: expected 16, 24 or 32 bytes, identical on all members")}
	default:
		key := s.auth.secret.exact(cfg.Security.Secret).Derive(swimPurpose) // the form that every release uses
		swim.Key = key[:]
	}
	s.swim = &swim
	return nil
}

// openSwim starts SWIM once the node runs and knows its addresses.
func (n *Node) openSwim(s *settings) error {
	if s.swim == nil {
		return nil
	}
	n.mu.Lock()
	self := n.swimSelf()
	n.mu.Unlock()
	swim, err := s.swim.Driver.StartSwim(s.swim, self, swimHandler{n})
	if err != nil {
		return fmt.Errorf("zyre: Config.Swim: %w", err)
	}
	n.mu.Lock()
	n.mu.swim = &swimState{swim: swim, lastSent: self}
	n.updateSwim()
	n.mu.Unlock()
	return nil
}

// swimSelf returns what SWIM should announce now. The caller must hold mu.
func (n *Node) swimSelf() SwimSelf {
	self := SwimSelf{ID: n.id, Cluster: n.cluster, Alone: n.selective}
	if n.auth != nil {
		self.Key = n.auth.cert.String()
	}
	for _, ep := range n.mu.engine.Endpoints() {
		if addr, literal := ep.Addr(); !literal || !addr.IsLinkLocalUnicast() {
			self.Endpoints = append(self.Endpoints, ep.String())
		}
	}
	for _, p := range n.mu.links.inboxAddrs {
		switch addr := p.Addr().Unmap(); {
		case addr.IsLinkLocalUnicast():
		case !addr.IsLoopback():
			self.Local = addr
			return self
		case !self.Local.IsValid():
			self.Local = addr // loopback, unless there is another address
		}
	}
	return self
}

// updateSwim updates the announcement if it has changed. The caller must hold mu.
func (n *Node) updateSwim() {
	if n.mu.swim == nil || !n.mu.phase.active() {
		return
	}
	if self := n.swimSelf(); self.Local != n.mu.swim.lastSent.Local || !slices.Equal(self.Endpoints, n.mu.swim.lastSent.Endpoints) {
		n.mu.swim.lastSent = self
		n.mu.swim.swim.Update(self)
	}
}

// swimHandler receives the nodes that SWIM discovers.
type swimHandler struct{ n *Node }

// Found gives the engine a hint about a member.
func (m swimHandler) Found(who SwimMember, gone bool) {
	in := node.Found{ID: who.ID, Source: "swim"}
	for _, text := range who.Endpoints {
		if ep, err := zre.ParseEndpoint(text); err == nil && !gone {
			in.Endpoints = append(in.Endpoints, ep)
		}
	}
	if m.n.auth != nil {
		in.Key, _ = curve.ParseKey(who.Key) // a malformed key counts as no key
	}
	m.n.step(&in)
}

// Note logs a note, and keeps it for Diagnose.
func (m swimHandler) Note(text, info string) {
	m.n.record(slog.LevelInfo, node.Note{Text: text, Info: info})
}

// swimReport returns the state of SWIM, or nil without SWIM.
func (n *Node) swimReport() *SwimReport {
	w := n.swimInstance()
	if w == nil {
		return nil
	}
	return &SwimReport{Address: n.SwimAddr(), Members: w.swim.Members(), Seeds: w.swim.Seeds()}
}

// leaveSwim starts to leave.
func (n *Node) leaveSwim(atOnce bool) {
	if w := n.swimInstance(); w != nil {
		w.swim.Leave(atOnce)
	}
}

func (n *Node) swimInstance() *swimState {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.mu.swim
}

// SwimAddr returns the address that SWIM announces, as host:port, for use in the
// Seeds of other nodes. It is empty without Config.Swim, and while the network is down.
func (n *Node) SwimAddr() string {
	if w := n.swimInstance(); w != nil {
		if at := w.swim.Addr(); at.IsValid() {
			return at.String()
		}
	}
	return ""
}
