package link

import (
	"encoding/binary"
	"errors"
	"net"
	"testing"
)

// take applies a subscription (first is 1) or its removal (0), and reports whether it changed
// s.
func take(t *testing.T, s *Subscriptions, first byte, prefix string) bool {
	t.Helper()
	changed, err := s.Take([][]byte{append([]byte{first}, prefix...)})
	if err != nil {
		t.Fatal(err)
	}
	return changed
}

func TestSubscriptionsAreCounted(t *testing.T) {
	var s Subscriptions
	match := func(head string, want bool) {
		t.Helper()
		if got := s.Match([]byte(head)); got != want {
			t.Errorf("%q matches %v: %v", head, &s, got)
		}
	}
	const cancel, subscribe = 0, 1
	change := func(action byte, prefix string, want bool, what string) {
		t.Helper()
		if got := take(t, &s, action, prefix); got != want {
			t.Errorf("%s changes the set: %v, want %v", what, got, want)
		}
	}
	match("", false)
	change(subscribe, "ab", true, "a new subscription")
	change(subscribe, "ab", false, "a repeated subscription")
	change(subscribe, "b", true, "another subscription")
	match("abc", true)
	match("ab", true)
	match("a", false)
	match("bc", true)
	change(cancel, "ab", false, "canceling the first of two")
	change(cancel, "a", false, "canceling an unknown prefix")
	match("ab", true)
	change(cancel, "ab", true, "canceling the second of two")
	change(cancel, "ab", false, "canceling a third time")
	match("ab", false)
	change(subscribe, "", true, "the empty prefix")
	if s.Len() != 2 || string(s.Prefixes()[1]) != "b" {
		t.Errorf("the subscriptions are %v", &s)
	}
	match("", true)
	match("x", true)
}

func TestWhichPrefixesMatch(t *testing.T) {
	var s Subscriptions
	for _, p := range []string{"", "abc", "abd", "ab"} {
		take(t, &s, 1, p)
	}
	for head, want := range map[string]int{"": 0, "x": 0, "a": 0, "ab": 2, "abb": 2, "abc": 3, "abdx": 3} {
		if got := s.Longest([]byte(head)); got != want {
			t.Errorf("the longest for %q has %d bytes, want %d", head, got, want)
		}
	}
	take(t, &s, 0, "")
	for head, want := range map[string]bool{"": true, "a": true, "abcd": true, "x": false, "ax": false} {
		if got := s.MayMatch([]byte(head)); got != want {
			t.Errorf("%q may match: %v, want %v", head, got, want)
		}
	}
	if s.Longest([]byte("x")) != -1 {
		t.Error("a prefix was found that was cancelled")
	}
}

func TestNonSubscriptionMessagesAreIgnored(t *testing.T) {
	var s Subscriptions
	for _, msg := range [][][]byte{{{}}, frames("\x02a"), frames("a"), frames("\x01a", "b"), frames("\x00a", "")} {
		if changed, err := s.Take(msg); changed || err != nil || s.Len() > 0 {
			t.Errorf("%q: %v, %v", msg, changed, err)
		}
	}
}

func TestSubscriptionsAreBounded(t *testing.T) {
	var s Subscriptions
	if _, err := s.Take([][]byte{append([]byte{1}, make([]byte, MaxPrefix+1)...)}); !errors.Is(err, ErrTooLarge) {
		t.Errorf("a long one: %v", err)
	}
	for i := range MaxSubscriptions {
		take(t, &s, 1, string(binary.BigEndian.AppendUint16(nil, uint16(i))))
	}
	if _, err := s.Take(frames("\x01one more")); !errors.Is(err, ErrTooLarge) {
		t.Errorf("too many: %v", err)
	}
	if take(t, &s, 1, "\x00\x07"); !s.Match([]byte{0, 7, 7}) || s.Len() != MaxSubscriptions {
		t.Error("those before were lost")
	}
}

// A SUB socket subscribes with a message or with a command. Both have the same effect.
func TestBothFormsOfSubscription(t *testing.T) {
	overBoth(t, func(t *testing.T, transport func(testing.TB) (net.Conn, net.Conn)) {
		e := connect(t, transport, Config{Socket: Pub}, Config{Socket: Sub})
		e.a.Subscribe([]byte{0xaa, 0xa2})
		e.a.Unsubscribe([]byte{0xaa, 0xa2})
		e.a.Flush()
		sameMessage(t, e.dTape.message(t), "\x01\xaa\xa2")
		sameMessage(t, e.dTape.message(t), "\x00\xaa\xa2")
		for _, command := range []string{"040c09535542534352494245aaa2", "04090643414e43454caaa2"} {
			e.a.queue.mu.Lock()
			e.a.queue.outbox.write(unhex(t, command), 0)
			e.a.queue.mu.Unlock()
			e.a.Queue([]byte("\x01after"), nil)
			e.a.Flush()
		}
		for _, want := range []string{"\x01\xaa\xa2", "\x01after", "\x00\xaa\xa2", "\x01after"} {
			sameMessage(t, e.dTape.message(t), want)
		}
	})
}
