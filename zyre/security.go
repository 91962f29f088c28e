package zyre

import (
	"cmp"
	"fmt"
	"net/netip"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zre"
)

// AllowAny is the value of Security.Allow that accepts every key.
const AllowAny = "any"

// Security makes a node secure. It encrypts everything but beacons, and every
// peer proves that it owns its key. An ID belongs to the first key that uses
// it, for as long as that peer is connected. A secure node does not talk to
// nodes without security. C nodes with a certificate can take part.
//
// Package roster makes a Security for a mesh with an owner, invitations and rules.
// Otherwise, at least one of Secret, Allow, Known and Authorize must be set, because
// they decide who may join:
//
//   - If Secret or Allow is set, a peer must prove that it knows Secret, or its key must be
//     listed in Allow.
//   - If Known is set, the peer must not use an ID that Known has with another key.
//   - If Authorize is set, it must return nil.
type Security struct {
	// Cert has the key pair of the node: see curve.Generate and curve.Load. If
	// nil, Start makes a new one, so that peers can't recognize the node after
	// a restart.
	Cert *curve.Cert
	// Secret is a passphrase that all nodes of the mesh share. Both sides of a
	// connection prove that they know it before they exchange anything else. The
	// same words are the same passphrase, whatever blanks, encoding or form of
	// accents an editor saved.
	//
	// An attacker who gets a node to dial him can try passphrases offline, at a
	// cost of 46 MiB and about 50 ms each. So use a random passphrase, or at
	// least five random words.
	Secret string
	// Allow is AllowAny, or a file or folder of public keys, as written by zyre
	// keygen, zyre keyring and CZMQ: see curve.LoadKeys. The node checks it
	// every second, or two with LowPower, and disconnects a peer whose key was
	// removed, with reason revoked. While the file can't be read, its last
	// content applies.
	//
	// If the list names its keys, a peer that claims the name of another key gets
	// the name of its own: see Node.Identity.
	Allow string
	// Known is a file in which the node records the key that each ID used
	// first. It then refuses a peer that uses a known ID with another key, even
	// after a restart or while the owner of the ID is away. Used alone, it
	// accepts every new peer (trust on first use). Peers must keep their ID and
	// key: see LoadID and Cert.
	//
	// The node creates the file if it does not exist. Each node needs its own.
	// A line has an ID, a key and a name; lines that begin with # are comments.
	// A peer is added when it enters. To accept a new key for an ID, delete its
	// line: the node checks the file every second. A file with 10 000 IDs is
	// full, and the node then refuses new peers.
	//
	// Start returns an error if the file can't be read or written, or if other
	// users can write to it. If that happens later, the last content applies.
	Known string
	// Authorize decides about each connection, in both directions, after the
	// peer has proved its key. If it returns an error, the node refuses the
	// peer and logs the error. Authorize must return quickly. It may be called
	// by several goroutines at once, and may call the node.
	Authorize func(Candidate) error

	securityHooks // set by package roster
}

type securityHooks = hooks.Slot[hooks.Security[*Node]]

// Format prints the public key, Allow and Known, and never a secret, for every
// verb.
func (s Security) Format(f fmt.State, _ rune) {
	secret := "no secret"
	if s.Secret != "" {
		secret = "a secret"
	}
	_, _ = fmt.Fprintf(f, "{%v, %s, allow %q, known %q}", s.Cert, secret, s.Allow, s.Known)
}

// String returns what Format prints.
func (s Security) String() string { return fmt.Sprint(s) }

// Candidate is a peer that has proved its key and wants to connect, or that
// this node has dialed.
type Candidate struct {
	Key      curve.Key
	ID       ID             // the ID that it claims; zero for a C node that this node has dialed
	Addr     netip.AddrPort // address of the peer; for a relayed one, an address in fd00::/8 that is derived from ID
	Accepted bool           // true if the peer connected to this node, false if this node dialed it
	Secret   bool           // true if it knows Security.Secret
	Listed   bool           // true if Security.Allow lists its key, or is AllowAny
	Known    bool           // true if Security.Known has its ID with this key
}

// secure checks cfg.Security and makes the authorizer.
func (s *settings) secure(cfg *Config) (err error) {
	sec := cfg.Security
	switch {
	case sec == nil:
		return nil
	case sec.Secret == "" && sec.Allow == "" && sec.Known == "" && sec.Authorize == nil && hooks.Of(sec).OpenRoster == nil:
		return configError("Security", sec, "Secret, Allow, Known or Authorize, which decide who may join")
	case hooks.Of(sec).OpenRoster != nil && (sec.Secret != "" || sec.Allow != ""):
		return configError("Security", sec, "no Secret and no Allow beside a roster, which alone admits members")
	case sec.Cert != nil && !sec.Cert.HasSecret():
		return configError("Security.Cert", sec.Cert, "a certificate with its secret key, from curve.Generate or curve.Load")
	}
	for _, h := range s.engine.Headers {
		if h.Name == zre.KeyHeader {
			return configError("Headers["+zre.KeyHeader+"]", "reserved", "no such header: Security sets it")
		}
	}
	g := &authorizer{cert: sec.Cert, callback: sec.Authorize}
	if g.cert == nil {
		if g.cert, err = curve.Generate(); err != nil {
			return fmt.Errorf("zyre: no key pair for Config.Security: %w", err)
		}
	}
	if err := s.openList(g, cfg); err != nil {
		return err
	}
	if sec.Known != "" {
		if g.known, err = openKnown(sec.Known); err != nil {
			return &ConfigError{"Security.Known", fmt.Errorf("wants a file of known peers, or the name of a new one: %w", err)}
		}
	}
	if sec.Secret != "" {
		g.secret = newPassphrase(sec.Secret)
	}
	s.gate, s.engine.Key = g, g.cert.PublicKey()
	return nil
}

// openList reads the keyring or the roster, if there is one, and gives g its guard.
func (s *settings) openList(g *authorizer, cfg *Config) (err error) {
	key := g.cert.PublicKey()
	var policy *access.Policy
	var roster access.Roster
	switch sec := cfg.Security; {
	case hooks.Of(sec).OpenRoster != nil:
		roster = hooks.Of(sec).OpenRoster()
		g.list = roster
		if policy, err = roster.Reload(); err != nil {
			return err
		}
		self, _ := policy.Member(key)
		s.engine.Name = policy.ShownName(key, cmp.Or(cfg.Name, self.Name))
		s.engine.Headers = append(s.engine.Headers, zre.Header{Name: access.RosterHeader, Value: "1"})
	case sec.Allow == AllowAny:
		g.allowAny = true
	case sec.Allow != "":
		g.list = &keyring{path: sec.Allow}
		if policy, err = g.list.Reload(); err != nil {
			return &ConfigError{"Security.Allow", fmt.Errorf("wants %q, or a file or folder of public keys: %w", AllowAny, err)}
		}
	}
	g.guard = access.NewGuard(s.engine.ID, key, policy, roster)
	return nil
}
