package zre

import (
	"encoding/hex"
	"errors"
	"testing"
)

func TestIdentityIsByteOneFollowedByTheID(t *testing.T) {
	const want = "01000102030405060708090a0b0c0d0e0f"
	b := AppendIdentity(nil, vectorID)
	if got := hex.EncodeToString(b); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	b[0] = 2 // C accepts any
	if id, err := ParseIdentity(b); err != nil || id != vectorID {
		t.Errorf("got %v, %v; want %v", id, err, vectorID)
	}
}

func TestParseIdentityRefuses(t *testing.T) {
	for _, text := range []string{
		"", "00", "0080000029",
		"000102030405060708090a0b0c0d0e0f",     // the ID alone
		"00000102030405060708090a0b0c0d0e0f",   // ZeroMQ's own
		"01000102030405060708090a0b0c0d0e0f10", // 18 bytes
	} {
		b, _ := hex.DecodeString(text)
		if id, err := ParseIdentity(b); !errors.Is(err, ErrIdentity) || !id.IsZero() {
			t.Errorf("%q: %v, %v; want ErrIdentity", text, id, err)
		}
	}
}
