package link

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/order"
)

// Limits of Subscriptions.
const (
	// MaxSubscriptions is the number of different prefixes that one peer may subscribe to.
	MaxSubscriptions = 256
	// MaxPrefix is the size of the longest prefix, in bytes.
	MaxPrefix = 1024
)

// Subscriptions is the set of prefixes that a peer of a PUB socket has subscribed to. The peer
// wants the messages whose first frame begins with one of them. A prefix that was subscribed to
// twice has to be canceled twice. The zero value has no prefixes. It is not safe for concurrent
// use. RFC 29, "The PUB Socket Type".
type Subscriptions struct {
	prefixes []subscribed // sorted
}

type subscribed struct {
	prefix []byte
	times  int
}

// Take applies a subscription message that a PUB or XPUB connection has received: the byte 01
// (subscribe) or 00 (cancel), followed by a prefix. It reports whether the set of prefixes has
// changed. Other messages change nothing. The error matches ErrTooLarge if a prefix is too long, or
// if there are too many; existing subscriptions are then unchanged.
func (s *Subscriptions) Take(frames [][]byte) (changed bool, err error) {
	if len(frames) != 1 || len(frames[0]) == 0 || frames[0][0] > 1 {
		return false, nil
	}
	prefix := frames[0][1:]
	i, found := slices.BinarySearchFunc(s.prefixes, prefix, func(s subscribed, prefix []byte) int { return bytes.Compare(s.prefix, prefix) })
	switch {
	case frames[0][0] == 1 && found:
		s.prefixes[i].times++
		return false, nil
	case frames[0][0] == 1:
		if len(prefix) > MaxPrefix {
			return false, tooLarge("subscription", uint64(len(prefix)), MaxPrefix)
		}
		if len(s.prefixes) == MaxSubscriptions {
			return false, tooLarge("subscription count", MaxSubscriptions+1, MaxSubscriptions)
		}
		s.prefixes = order.Insert(s.prefixes, i, subscribed{prefix: bytes.Clone(prefix), times: 1})
		return true, nil
	case !found:
		return false, nil
	}
	s.prefixes[i].times--
	if s.prefixes[i].times > 0 {
		return false, nil
	}
	s.prefixes = slices.Delete(s.prefixes, i, i+1)
	return true, nil
}

// Match reports whether the peer wants a message with this first frame.
func (s *Subscriptions) Match(frame []byte) bool { return s.Longest(frame) >= 0 }

// Longest returns the length of the longest prefix that matches, or -1 if none does.
func (s *Subscriptions) Longest(frame []byte) int {
	longest := -1
	for i := range s.prefixes {
		if p := s.prefixes[i].prefix; len(p) > longest && bytes.HasPrefix(frame, p) {
			longest = len(p)
		}
	}
	return longest
}

// MayMatch reports whether a frame that begins with head can match, so that the caller can skip
// encoding unwanted frames.
func (s *Subscriptions) MayMatch(head []byte) bool {
	return slices.ContainsFunc(s.prefixes, func(s subscribed) bool {
		return bytes.HasPrefix(head, s.prefix) || bytes.HasPrefix(s.prefix, head)
	})
}

// Len returns the number of prefixes.
func (s *Subscriptions) Len() int { return len(s.prefixes) }

// Prefixes returns copies of the prefixes, sorted.
func (s *Subscriptions) Prefixes() [][]byte {
	list := make([][]byte, len(s.prefixes))
	for i := range s.prefixes {
		list[i] = bytes.Clone(s.prefixes[i].prefix)
	}
	return list
}

// Subscribe subscribes to messages that begin with prefix, at a peer of type PUB or XPUB. Like
// Queue, it does not block, and the caller must call Flush afterwards. It uses the ZMTP 3.0 format,
// which later versions accept.
func (c *Conn) Subscribe(prefix []byte) { c.Queue(append([]byte{1}, prefix...), nil) }

// Unsubscribe undoes one Subscribe.
func (c *Conn) Unsubscribe(prefix []byte) { c.Queue(append([]byte{0}, prefix...), nil) }

// String returns the prefixes in quotes, for logs.
func (s *Subscriptions) String() string { return fmt.Sprintf("%q", s.Prefixes()) }
