package content

import (
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// minPrefix is the minimum length of an ID prefix in Options.From.
const minPrefix = 4

// fromList matches peers against Options.From.
type fromList struct {
	guard *access.Guard
	words []*fromWord
}

type fromWord struct {
	text string
	// authenticated records that a keyring once contained this name. Removing the key from the
	// keyring must not let any peer match by claiming the name.
	authenticated atomic.Bool
}

// newFromList creates the list, and warns about entries that cannot match any roster member.
func newFromList(guard *access.Guard, words []string, log *slog.Logger) fromList {
	l := fromList{guard: guard}
	policy := guard.Policy()
	for _, text := range words {
		w := &fromWord{text: text}
		w.authenticated.Store(policy.IsReserved(text))
		l.words = append(l.words, w)
		if policy.IsRoster() && !policy.IsReserved(text) && !policy.IsRole(text) {
			log.Warn("no roster member has this name or role, so it matches no sender: see zyre roster list", "from", text)
		}
	}
	return l
}

// matches reports whether the list is empty, or matches the peer p, which authenticated with key.
func (l fromList) matches(p *zyre.Peer, key curve.Key) bool {
	policy := l.guard.Policy()
	means := func(w *fromWord) bool { return w.means(policy, p, key) }
	return len(l.words) == 0 || slices.ContainsFunc(l.words, means)
}

func (w *fromWord) means(policy *access.Policy, p *zyre.Peer, key curve.Key) bool {
	if policy.IsReserved(w.text) {
		w.authenticated.Store(true)
	}
	if policy.IsRoster() || w.authenticated.Load() {
		return policy.HasName(key, w.text) || policy.HasRole(key, w.text)
	}
	id, err := zyre.ParseID(w.text)
	isID := err == nil && id == p.ID
	isPrefix := len(w.text) >= minPrefix && strings.HasPrefix(p.ID.String(), strings.ToUpper(w.text))
	isName := normalizeName(p.Name) != "" && normalizeName(p.Name) == normalizeName(w.text)
	return isID || isPrefix || isName
}

// normalizeName normalizes white space and Unicode, so that names that look the same compare equal.
func normalizeName(name string) string {
	return norm.NFC.String(strings.Join(strings.Fields(name), " "))
}

// accepts reports whether Options.From and Options.Accept allow a peer.
func (c *Content) accepts(p *zyre.Peer) bool {
	return c.from.matches(p, c.keyOf(p)) && (c.opt.Accept == nil || c.opt.Accept(*p))
}
