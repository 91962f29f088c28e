package diagnosis

import (
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
)

// A Mismatch is one way in which security settings differ. Its value is the text that a node records in its troubles.
type Mismatch string

// The kinds.
const (
	OtherPassphrase Mismatch = "peer refused: its passphrase differs"
	TheirPassphrase Mismatch = "the peer uses a passphrase, and this node has none"
	OurPassphrase   Mismatch = "peer refused: it uses no passphrase"
	OtherKey        Mismatch = "peer refused: its ID is known with a different key"
	Unlisted        Mismatch = "peer refused: its key is not listed"
	RefusedKey      Mismatch = "the peer refuses this node"
	OnlyPeerSecure  Mismatch = node.NoteSecureBeacon
	OnlyPeerPlain   Mismatch = node.NotePlainBeacon
)

// Mismatches lists all kinds, most informative first. A peer can match several.
var Mismatches = []Mismatch{OtherPassphrase, TheirPassphrase, OurPassphrase, OtherKey, Unlisted, RefusedKey, OnlyPeerSecure, OnlyPeerPlain}

// Setup describes the security settings of this node.
type Setup struct {
	Secure     bool
	Passphrase bool
	Roster     bool
}

// SetupOf returns the setup of a node with that guard, which may be nil.
func SetupOf(g *access.Guard, hasPassphrase bool) Setup {
	return Setup{Secure: g != nil, Passphrase: hasPassphrase, Roster: g.Policy().IsRoster()}
}

// OfDial classifies the error text of a failed dial, and returns "" if it is not a mismatch. It
// takes a string because gossip keeps only the text of its errors.
func (s Setup) OfDial(failure string) Mismatch {
	refusal := strings.TrimSuffix((&link.PeerError{}).Error(), `""`)
	switch {
	case strings.Contains(failure, refusal):
		return RefusedKey
	case !strings.Contains(failure, link.ErrMechanism.Error()):
		return ""
	case s.Secure:
		return OnlyPeerPlain
	}
	return OnlyPeerSecure
}

// OfTrouble classifies a zyre.Trouble by its text and info. It returns "" unless the trouble is a
// mismatch and info begins with an address.
func (s Setup) OfTrouble(text, info string) Mismatch {
	if slices.Contains(Mismatches, Mismatch(text)) {
		return Mismatch(text)
	}
	if !strings.HasPrefix(info, "tcp://") {
		return ""
	}
	return s.OfDial(info)
}

// Reason returns a clause that explains why this node and the other side cannot connect.
func (s Setup) Reason(k Mismatch) string {
	switch {
	case k == OtherPassphrase:
		return "the passphrase differs"
	case k == TheirPassphrase && s.Roster: // The handshake does not distinguish the two.
		return "the other side uses an invitation code or a passphrase"
	case k == TheirPassphrase:
		return "the other side uses a passphrase, and this node does not"
	case k == OurPassphrase:
		return "this node uses a passphrase, and the other side does not"
	case k == OtherKey:
		return "the other side's ID is known with a different key"
	case k == Unlisted && s.Roster:
		return "the other side's key is not in this node's roster"
	case k == Unlisted:
		return "the other side's key is not on this node's list"
	case k == RefusedKey && s.Passphrase:
		return "the other side refuses this node: its passphrase differs, or it accepts only listed keys"
	case k == RefusedKey:
		return "the other side refuses this node's key"
	case k == OnlyPeerSecure:
		return "the other side is secure, and this node is not"
	}
	return "this node is secure, and the other side is not"
}

// Advice returns sentences that explain how to fix the mismatch.
func (s Setup) Advice(k Mismatch) string {
	if advice := rosterAdvice[k]; s.Roster && advice != "" {
		return advice
	}
	if k == RefusedKey && s.Passphrase {
		return "Give both the same passphrase (--secret-file), or use the keys or the roster that the other side uses. " + knownAdvice
	}
	return flagAdvice[k]
}

// knownAdvice is for a node that was refused, because a refusal does not contain its reason.
const knownAdvice = "If the other side knows this node with an earlier key (--known), remove that line from its file."

var flagAdvice = map[Mismatch]string{
	OtherPassphrase: "Give all nodes a copy of the same file (--secret-file).",
	TheirPassphrase: "Give this node the same passphrase (--secret-file).",
	OurPassphrase:   "Give the other side the same passphrase (--secret-file), or use its keys or its roster here.",
	OtherKey:        "If it has a new key, remove its line from the known-peers file (--known).",
	Unlisted:        "To let it join, add its key to the list (zyre keyring allow).",
	RefusedKey:      knownAdvice + " If it has a keyring (--allow), add this node's key. If it has a roster, get an invitation (zyre roster join).",
	OnlyPeerSecure:  "Join its roster (zyre roster join), or give this node the same flags (--roster, --secret-file, or --cert and --allow).",
	OnlyPeerPlain:   "Give the other side the same flags (--secret-file, or --cert and --allow), or run this node without them.",
}

var rosterAdvice = map[Mismatch]string{
	TheirPassphrase: "An invitation in progress needs no action here: the device joins while zyre roster invite runs. " +
		"Otherwise, invite that device, or give this node the same passphrase (--secret-file).",
	Unlisted: "To let that device join, invite it (zyre roster invite). " +
		"If it joined recently, start a member that has the new roster, such as the owner.",
	RefusedKey: "This member was removed, or the other side has not yet learned that it joined. " +
		"Start a member that has the new roster, such as the owner, or get a new invitation (zyre roster invite).",
	OnlyPeerPlain: "Invite that device (zyre roster invite), or run this node without its roster (--roster= --insecure).",
}
