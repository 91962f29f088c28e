package zre

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"testing"
)

func TestPackedHeaders(t *testing.T) {
	for _, c := range []struct {
		packed string
		want   Headers
	}{
		{"00000000", nil},
		{"0000000106582d524f4c4500000006776f726b6572", Headers{{"X-ROLE", "worker"}}},
		{"00000002" + "0141" + "0000000131" + "0141" + "0000000132", Headers{{"A", "1"}, {"A", "2"}}},
	} {
		b, _ := hex.DecodeString(c.packed)
		got, rest, err := parseHeaders(append(b, "rest"...), Limits{})
		if err != nil || !slices.Equal(got, c.want) || string(rest) != "rest" {
			t.Errorf("%s: %v, rest %q, %v; want %v", c.packed, got, rest, err, c.want)
		}
		if out := AppendHeaders(nil, c.want); !bytes.Equal(out, b) {
			t.Errorf("%v packs to %x, want %x", c.want, out, b)
		}
		if n := headersSize(c.want); n != len(b) {
			t.Errorf("size of %v is %d, want %d", c.want, n, len(b))
		}
	}
}

func TestPackedHeadersRefuseEveryTruncation(t *testing.T) {
	whole := AppendHeaders(nil, Headers{{"X-ROLE", "worker"}, {"X-EMPTY", ""}})
	for n := range whole {
		h, rest, err := parseHeaders(whole[:n], Limits{})
		if !errors.Is(err, ErrMalformed) || h != nil || rest != nil {
			t.Errorf("cut to %d bytes: %v, %q, %v; want only ErrMalformed", n, h, rest, err)
		}
	}
}

func TestGetReturnsTheFirst(t *testing.T) {
	h := Headers{{"A", "1"}, {"B", "2"}, {"A", "3"}}
	if v, ok := h.Get("A"); v != "1" || !ok {
		t.Errorf("A is %q, %v; want 1", v, ok)
	}
	if v, ok := h.Get("a"); v != "" || ok {
		t.Errorf("a is %q, %v; want nothing", v, ok)
	}
}

// parseHeaders reads a packed hash and returns the remaining bytes. Pairs keep their order, and
// names may repeat. An error matches ErrMalformed.
func parseHeaders(b []byte, limits Limits) (h Headers, rest []byte, err error) {
	c := cursor{Rest: b}
	h = c.headers(limits.WithDefaults())
	if c.Err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrMalformed, c.Err)
	}
	return h, c.Rest, nil
}
