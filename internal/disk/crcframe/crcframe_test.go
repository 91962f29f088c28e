package crcframe

import (
	"bytes"
	"testing"
)

// The checksum is the published check value of CRC-32C.
const body, frame = "123456789", "\x00\x00\x00\x09\xe3\x06\x92\x83" + body

func TestAppend(t *testing.T) {
	if got := Append([]byte("before"), func(b []byte) []byte { return append(b, body...) }); string(got) != "before"+frame {
		t.Errorf("got %q", got)
	}
}

func TestOnlyWholeFramesAreRead(t *testing.T) {
	check := func(b []byte, whole bool) {
		t.Helper()
		if got, ok := Parse(b); ok != whole || ok && string(got) != body {
			t.Errorf("Parse(%q) = %q, %v", b, got, ok)
		}
		got, err := Read(bytes.NewReader(b), nil, 100)
		if whole && (err != nil || string(got) != body) || !whole && err != ErrDamaged {
			t.Errorf("Read(%q) = %q, %v", b, got, err)
		}
	}
	check([]byte(frame+"more"), true)
	for i := range len(frame) {
		changed := []byte(frame)
		changed[i] ^= 1
		check(changed, false)
		if i > 0 {
			check([]byte(frame[:i]), false)
		}
	}
}
