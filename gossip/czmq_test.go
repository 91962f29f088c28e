package gossip

import (
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// czmqHub behaves like a hub of CZMQ 4.2: it forgets leaves that are silent for a second,
// and never forgets a tuple.
type czmqHub struct {
	keys   []string
	values map[string]string
	leaves []*czmqLeaf
}

type czmqLeaf struct {
	link  Link
	known bool
	heard mono.Time
}

// take handles a message.
func (h *czmqHub) take(p *party, link Link, m Msg) {
	i := slices.IndexFunc(h.leaves, func(l *czmqLeaf) bool { return l.link == link })
	if i < 0 {
		return
	}
	l := h.leaves[i]
	if p.w.now.Sub(l.heard) > time.Second {
		l.known = false // silently
	}
	l.heard = p.w.now
	switch {
	case m.Kind == KindPing:
		p.w.send(p, link, Msg{Kind: KindPong})
	case !l.known && m.Kind == KindHello:
		l.known = true
		for _, k := range h.keys {
			p.w.send(p, link, Msg{KindPublish, k, h.values[k]})
		}
	case l.known && m.Kind == KindPublish:
		if old, known := h.values[m.Key]; known && old == m.Value {
			return
		} else if !known {
			h.keys = append(h.keys, m.Key)
		}
		h.values[m.Key] = m.Value
		for _, other := range slices.Clone(h.leaves) {
			if other.known && p.w.now.Sub(other.heard) <= time.Second {
				p.w.send(p, other.link, m)
			}
		}
	default:
		l.known = false
		p.w.send(p, link, Msg{Kind: KindInvalid})
	}
}
