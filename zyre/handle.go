package zyre

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/link"
)

// layer is a function that receives the messages with one prefix.
type layer struct {
	prefix  string
	take    func(*Event)
	takeAll func([]Event) // set instead of take by a layer that handles consecutive messages together
	stopped atomic.Bool   // set by stop, which cannot change the list if a callback calls it
}

// layerList has the layers of a node. It is never changed, so that it can be read without
// a lock.
type layerList []*layer

// Handle passes whispers and shouts whose first frame starts with prefix to f instead of Recv. This
// lets protocols on top of ZRE share a node: each handles its own messages, and the application
// receives the rest.
//
// Like an [Observer], f must return quickly, and must not call the node. Calls to f and to observers
// are made in the order of the events. To reply, pass the event to another goroutine. f may keep the
// event, and owns its frames, which can share a buffer with other messages: see [Event]. Messages passed
// to f do not count against Limits.EventMsgs and EventBytes, so f must limit what it keeps.
//
// After stop returns, f is not called again. stop may be called more than once, and from f. Handle
// returns an error if prefix is empty, or if it overlaps with a prefix that is already handled.
func (n *Node) Handle(prefix string, f func(ev *Event)) (stop func(), err error) {
	return n.addLayer(&layer{prefix: prefix, take: f})
}

// handleAll implements hooks.Node.HandleAll.
func (n *Node) handleAll(prefix string, f func([]Event)) (stop func(), err error) {
	return n.addLayer(&layer{prefix: prefix, takeAll: f})
}

func (n *Node) addLayer(mine *layer) (stop func(), err error) {
	if n.mu.Reentered() {
		return nil, ErrInCallback
	}
	prefix := mine.prefix
	if prefix == "" {
		return nil, errors.New("zyre: Handle needs a prefix of at least one byte")
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	all := n.activeLayers()
	for _, l := range all {
		if strings.HasPrefix(l.prefix, prefix) || strings.HasPrefix(prefix, l.prefix) {
			return nil, fmt.Errorf("zyre: cannot handle messages that begin with %q: another layer handles %q", prefix, l.prefix)
		}
	}
	all = append(all, mine)
	n.layers.Store(&all)
	return func() { n.removeLayer(mine) }, nil
}

// pass gives a layer the first of events, which is its message, and possibly those that follow. It
// returns their number. The caller must hold mu, and have notified the observers of the first.
func (n *Node) pass(l *layer, events []Event) int {
	if l.takeAll == nil {
		taken := events[0]
		n.mu.Call(func() { l.take(&taken) })
		return 1
	}
	count := 1
	for count < len(events) && len(events[count].Frames) > 0 && l.matches(events[count].Frames[0]) {
		n.notifyEvent(&events[count])
		count++
	}
	n.mu.Call(func() { l.takeAll(events[:count]) })
	return count
}

// matches reports whether the first frame of a message begins with the layer's prefix.
func (l *layer) matches(first []byte) bool {
	n := len(l.prefix)
	return len(first) >= n && string(first[:n]) == l.prefix
}

// activeLayers returns a new list of the layers that were not stopped.
func (n *Node) activeLayers() layerList {
	all := n.layers.Load()
	if all == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(*all), func(l *layer) bool { return l.stopped.Load() })
}

func (n *Node) removeLayer(l *layer) {
	l.stopped.Store(true)
	if n.mu.InCallback() {
		return // the next change of the list removes it
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	left := n.activeLayers()
	if len(left) == 0 {
		n.layers.Store(nil)
		return
	}
	n.layers.Store(&left)
}

// of returns the layer that handles a message with this content, or nil.
func (all *layerList) of(content [][]byte) *layer {
	if all == nil || len(content) == 0 {
		return nil
	}
	return all.ofFrame(content[0])
}

// ofFrame returns the layer that handles a message with this first frame, or nil.
func (all *layerList) ofFrame(first []byte) *layer {
	for _, l := range *all {
		if l.matches(first) && !l.stopped.Load() {
			return l
		}
	}
	return nil
}

// inSeries reports whether a layer handles any of the n messages of a series.
func (all *layerList) inSeries(b *link.Batch, n int) bool {
	at := 0
	for range n {
		body, next := b.SeriesAt(at)
		if all.ofFrame(body) != nil {
			return true
		}
		at = next
	}
	return false
}
