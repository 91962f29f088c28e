package preamble

import (
	"bytes"
	"encoding/hex"
	"errors"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

const token = 0x0123456789abcdef

func example() Preamble {
	p := Preamble{Kind: Relay, From: zre.ID{0xA0}, Peer: zre.ID{0xB0}, Port: 41000, Number: 3, Counter: 7}
	p.Sign(token)
	return p
}

// The MAC was computed with the hmac module of Python, from docs/protocols/paths.md.
func TestEncodingMatchesTheSpecification(t *testing.T) {
	const want = "fe04" + "a0000000000000000000000000000000" + "b0000000000000000000000000000000" +
		"a028" + "0000000000000003" + "0000000000000007" + "527524e00d01cdd86996bbbedd21231f"
	p := example()
	b := p.Append(nil)
	if got := hex.EncodeToString(b); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if parsed, err := Parse(b); err != nil || parsed != p {
		t.Errorf("Parse = %+v, %v, want %+v", parsed, err, p)
	}
}

func TestEveryByteIsAuthenticated(t *testing.T) {
	p := example()
	if !p.SignedWith(token) || p.SignedWith(token+1) {
		t.Fatal("the MAC does not depend on the token")
	}
	for i := range Size {
		b := p.Append(nil)
		b[i] ^= 1
		if changed, err := Parse(b); err == nil && changed.SignedWith(token) {
			t.Errorf("byte %d can be changed", i)
		}
	}
}

func TestParseRefuses(t *testing.T) {
	a, b := zre.ID{0xA0}, zre.ID{0xB0}
	valid := example()
	for name, data := range map[string][]byte{
		"empty":                    nil,
		"truncated":                valid.Append(nil)[:Size-1],
		"too long":                 append(valid.Append(nil), 0),
		"unknown kind":             (&Preamble{Kind: 7, From: a, Peer: b, Port: 1, Number: 1}).Append(nil),
		"no sender":                (&Preamble{Kind: Listener, Port: 1}).Append(nil),
		"reverse without a port":   (&Preamble{Kind: Reverse, From: a}).Append(nil),
		"listener without a port":  (&Preamble{Kind: Listener, From: a}).Append(nil),
		"callback without a nonce": (&Preamble{Kind: Callback, From: a}).Append(nil),
		"relay to nobody":          (&Preamble{Kind: Relay, From: a}).Append(nil),
		"relay to the sender":      (&Preamble{Kind: Relay, From: a, Peer: a}).Append(nil),
	} {
		if _, err := Parse(data); !errors.Is(err, Malformed) {
			t.Errorf("%s: %v, want Malformed", name, err)
		}
	}
}

func TestWindowAcceptsEachCounterOnce(t *testing.T) {
	var w Window
	for counter := uint64(1); counter <= 2*windowSize; counter += 2 { // pairs arrive swapped
		if !w.Accept(counter+1) || !w.Accept(counter) {
			t.Fatalf("%d or its successor is refused", counter)
		}
	}
	for counter := range uint64(2*windowSize + 1) {
		if w.Accept(counter) {
			t.Fatalf("%d is accepted again", counter)
		}
	}
	if len(w.seen) != windowSize {
		t.Errorf("the window holds %d counters, want %d", len(w.seen), windowSize)
	}
}

func FuzzParse(f *testing.F) {
	p := example()
	f.Add(p.Append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if p, err := Parse(b); err == nil && !bytes.Equal(p.Append(nil), b) {
			t.Errorf("% x is parsed as %+v", b, p)
		}
	})
}
