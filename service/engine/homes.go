package engine

import (
	"container/list"
	"slices"

	"github.com/zyremesh/go-zyre/zre"
)

// homes remembers which instance received each of this node's idempotency keys. Instances do not know
// each other's keys, so a retry has to go to the same one.
type homes struct {
	byKey map[string]*list.Element // by name and key
	order list.List                // has *home, oldest first
}

// A home is the instance that may know a key.
type home struct {
	key      string
	instance zre.ID
	attempts int // attempts that it has not refused
}

// homeKey returns the key in homes, or "" if the call needs no home.
func (c *Call) homeKey() string {
	if c.req.Key == "" || !c.req.To.IsZero() {
		return ""
	}
	return c.req.Name + " " + c.req.Key
}

// of returns the home of a call, or nil.
func (h *homes) of(c *Call) *home {
	if el := h.byKey[c.homeKey()]; el != nil {
		return el.Value.(*home)
	}
	return nil
}

// receiver returns the only instance that may get a call, or zero if any may.
func (h *homes) receiver(c *Call, usable []*instance) zre.ID {
	known := h.of(c)
	if known != nil && slices.ContainsFunc(usable, func(in *instance) bool { return in.id == known.instance }) {
		return known.instance
	}
	return c.req.To
}

// sent records an attempt of a call. It keeps at most limit keys.
func (h *homes) sent(c *Call, limit int) {
	key := c.homeKey()
	if key == "" {
		return
	}
	if known := h.of(c); known != nil && known.instance == c.sentTo {
		known.attempts++
		return
	}
	h.forget(key)
	h.byKey[key] = h.order.PushBack(&home{key: key, instance: c.sentTo, attempts: 1})
	if h.order.Len() > limit {
		h.forget(h.order.Front().Value.(*home).key)
	}
}

// refused undoes an attempt that has not begun.
func (h *homes) refused(c *Call) {
	known := h.of(c)
	if known == nil || known.instance != c.sentTo {
		return
	}
	known.attempts--
	if known.attempts == 0 {
		h.forget(known.key)
	}
}

func (h *homes) forget(key string) {
	if el := h.byKey[key]; el != nil {
		h.order.Remove(el)
		delete(h.byKey, key)
	}
}
