package zyre

import (
	"cmp"
	"fmt"
	"net/netip"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zre"
)

// maxOwnHeaders is how many headers of a HELLO Config.Headers has to leave to this library.
const maxOwnHeaders = 8

// AllowAny is the value of Security.Allow that accepts every key.
const AllowAny = "any"

// Security configures encryption and authentication. Everything except beacons is
// encrypted, and every peer authenticates with its key. An ID is bound to the first key
// that uses it, for as long as that peer is connected. A secure node does not connect
// to nodes without security. C nodes with a certificate can take part.
//
// Package roster creates a Security for a mesh with an owner, invitations and
// permissions. Otherwise, set at least one of Secret, Allow, Known and Authorize to
// control who may join:
//
//   - If Secret or Allow is set, a peer must know Secret, or its key must be listed in
//     Allow.
//   - If Known is set, the peer must not use an ID that is recorded there with another
//     key.
//   - If Authorize is set, it must return nil.
type Security struct {
	// Cert is the node's key pair: see curve.Generate and curve.Load. If it is nil,
	// Start generates one, and peers cannot recognize the node after a restart.
	Cert *curve.Cert
	// Secret is a passphrase shared by all nodes of the mesh. Both sides of a
	// connection prove that they know it before they exchange anything else.
	// Extra whitespace and differences in text encoding and Unicode normalization are
	// ignored, except when SwimConfig.Key is derived from it.
	//
	// If a node dials an attacker, the attacker can use the handshake to guess passphrases
	// offline. Each guess costs 46 MiB of memory and about 50 ms, but the salt is the same for
	// all meshes, so an attacker can compute a dictionary once and try it on any mesh at almost
	// no cost. Use a random passphrase, or at least five random words. Start logs a warning if
	// the passphrase is short or regular, but accepts it.
	Secret string
	// Allow is AllowAny, or a file or directory of public keys as written by zyre keygen, zyre
	// keyring and CZMQ: see curve.LoadKeys. The node reloads it every second (every two with
	// LowPower), and disconnects peers whose key was removed, with ReasonRevoked. While the
	// list cannot be read, the node uses the keys that it last loaded. If only part of it is
	// invalid, removals still take effect, and additions do not.
	//
	// The list can assign names to keys. If a peer claims a name that belongs to another key,
	// the node ignores the claim, and shows the peer under its own name: see Node.Identity.
	Allow string
	// Known is a file in which the node pins each ID to the first key that used it. A
	// peer that uses a known ID with another key is rejected, even after a restart or
	// while the owner of the ID is offline. Used alone, Known accepts every new peer
	// (trust on first use). Peers must keep their ID and key: see LoadID and Cert.
	//
	// The node creates the file if necessary, and each node needs its own. Each line
	// contains an ID, a key and a name; lines that start with # are comments. A peer is
	// added when it enters. To accept a new key for an ID, delete its line: the node
	// reloads the file every second (every two with LowPower). Once the file contains
	// 10,000 IDs, new peers are rejected. A peer without a persistent ID adds one at every start.
	//
	// Start returns an error if the file cannot be read or created, or if other users can
	// write to it. If such a problem arises while the node is running, the node keeps using
	// the entries that it last loaded.
	Known string
	// Authorize is called for each incoming and outgoing connection, after the peer has
	// authenticated, unless Secret, Allow or the roster has already rejected the peer. If it
	// returns an error, the node rejects the peer and logs the error.
	// Authorize must return quickly. It may be called concurrently, and may call the node.
	Authorize func(Candidate) error

	securityHooks // set by package roster
}

type securityHooks = hooks.Slot[hooks.Security[Node]]

// Format implements fmt.Formatter. For every verb, it prints the public key, Allow and
// Known, but never a secret.
func (s Security) Format(f fmt.State, _ rune) {
	secret := "no secret"
	if s.Secret != "" {
		secret = "a secret"
	}
	_, _ = fmt.Fprintf(f, "{%v, %s, allow %q, known %q}", s.Cert, secret, s.Allow, s.Known)
}

// String returns the same text as Format.
func (s Security) String() string { return fmt.Sprint(s) }

// Candidate describes the authenticated peer of an incoming or outgoing connection, for
// Security.Authorize.
type Candidate struct {
	Key      curve.Key
	ID       ID             // the ID that the peer claims; zero if this node dialed a C Zyre peer
	Addr     netip.AddrPort // address of the peer; for a relayed one, an address in fd00::/8 that is derived from ID
	Accepted bool           // true if the peer connected to this node, false if this node dialed it
	Secret   bool           // true if it knows Security.Secret
	Listed   bool           // true if its key is listed in Security.Allow, or if Security.Allow is AllowAny
	Known    bool           // true if Security.Known records its ID with this key
}

// secure checks cfg.Security and makes the authorizer.
func (s *settings) secure(cfg *Config) (err error) {
	sec := cfg.Security
	if sec == nil {
		return nil
	}
	hasRoster := hooks.Of(sec).OpenRoster != nil
	hasSecretOrList := sec.Secret != "" || sec.Allow != ""
	switch {
	case !hasRoster && !hasSecretOrList && sec.Known == "" && sec.Authorize == nil:
		return configError("Security", sec, "Secret, Allow, Known or Authorize to control which nodes may join")
	case hasRoster && hasSecretOrList:
		return configError("Security", sec, "Secret and Allow to be empty, because the roster decides who may join")
	case sec.Cert != nil && !sec.Cert.HasSecret():
		return configError("Security.Cert", sec.Cert, "a certificate with its secret key, from curve.Generate or curve.Load")
	}
	for _, h := range s.engine.Headers {
		if h.Name == zre.KeyHeader {
			return configError("Headers["+zre.KeyHeader+"]", "reserved", "a different name, because Security sets this header")
		}
	}
	g := &authorizer{cert: sec.Cert, callback: sec.Authorize}
	if g.cert == nil {
		g.cert, err = curve.Generate()
		if err != nil {
			return fmt.Errorf("zyre: cannot generate a key pair for Config.Security: %w", err)
		}
	}
	if err := s.openList(g, cfg); err != nil {
		return err
	}
	if sec.Known != "" {
		g.known, err = access.OpenKnownPeers(sec.Known)
		if err != nil {
			return &ConfigError{"Security.Known", fmt.Errorf("must be a known-peers file, or a path where one can be created: %w", err)}
		}
	}
	if sec.Secret != "" {
		g.secret = newPassphrase(sec.Secret)
	}
	s.auth = g
	s.engine.Key = g.cert.PublicKey()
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
		hasRoom := len(cfg.Headers) < zre.DefaultHeaders-maxOwnHeaders // the token is only for diagnostics
		if token := access.HostToken(key); token != "" && s.network == nil && hasRoom {
			s.engine.Headers = append(s.engine.Headers, zre.Header{Name: access.HostHeader, Value: token})
		}
	case sec.Allow == AllowAny:
		g.allowAny = true
	case sec.Allow != "":
		g.list = access.KeyringAt(sec.Allow)
		if policy, err = g.list.Reload(); err != nil {
			return &ConfigError{"Security.Allow", fmt.Errorf("must be %q, or a file or directory of public keys: %w", AllowAny, err)}
		}
	}
	g.guard = access.NewGuard(s.engine.ID, key, policy, roster)
	return nil
}
