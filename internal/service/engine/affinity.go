package engine

import (
	"container/list"
	"slices"

	"github.com/zyremesh/go-zyre/zre"
)

// RetryLine marks a call that was sent to an instance only because the instance may know its key. If the key is unknown,
// the instance refuses the call instead of queuing it.
const RetryLine = "zsv-retry"

// keyAffinities remembers which instance received each of this node's idempotency keys. Instances
// do not know each other's keys, so a retry has to go to the same one.
type keyAffinities struct {
	byKey map[string]*list.Element // by name and key
	order list.List                // holds each *keyAffinity, oldest first
}

// A keyAffinity records the instance that may know a key.
type keyAffinity struct {
	key      string
	instance zre.ID
	attempts int    // attempts that it has not refused
	lastID   string // the ID of the latest attempt
}

// affinityKey returns the key in keyAffinities, or "" if the call may go to any instance.
func (c *Call) affinityKey() string {
	if c.req.Key == "" || !c.req.To.IsZero() {
		return ""
	}
	return c.req.Name + " " + c.req.Key
}

// of returns the affinity of a call, or nil.
func (h *keyAffinities) of(c *Call) *keyAffinity {
	if el := h.byKey[c.affinityKey()]; el != nil {
		return el.Value.(*keyAffinity)
	}
	return nil
}

// receiver returns the only instance that may get a call, or zero if any may.
func (h *keyAffinities) receiver(c *Call, usable []*instance) zre.ID {
	known := h.of(c)
	if known != nil && slices.ContainsFunc(usable, func(in *instance) bool { return in.id == known.instance }) {
		return known.instance
	}
	return c.req.To
}

// sent records an attempt of a call. It keeps at most limit keys.
func (h *keyAffinities) sent(c *Call, limit int) {
	key := c.affinityKey()
	if key == "" {
		return
	}
	if known := h.of(c); known != nil && known.instance == c.sentTo {
		known.attempts++
		known.lastID = c.id
		return
	}
	h.forget(key)
	h.byKey[key] = h.order.PushBack(&keyAffinity{key: key, instance: c.sentTo, attempts: 1, lastID: c.id})
	if h.order.Len() > limit {
		h.forget(h.order.Front().Value.(*keyAffinity).key)
	}
}

// refused undoes an attempt that has not begun.
func (h *keyAffinities) refused(c *Call) {
	known := h.of(c)
	if known == nil || known.instance != c.sentTo {
		return
	}
	known.attempts--
	if known.attempts == 0 {
		h.forget(known.key)
	}
}

func (h *keyAffinities) forget(key string) {
	if el := h.byKey[key]; el != nil {
		h.order.Remove(el)
		delete(h.byKey, key)
	}
}
