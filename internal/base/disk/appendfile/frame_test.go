package appendfile

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

// The checksum is the published check value of CRC-32C.
const body, frame = "123456789", "\x00\x00\x00\x09\xe3\x06\x92\x83" + body

func TestAppend(t *testing.T) {
	if got := AppendFrame([]byte("before"), func(b []byte) []byte { return append(b, body...) }); string(got) != "before"+frame {
		t.Errorf("got %q", got)
	}
}

func TestOnlyWholeFramesAreRead(t *testing.T) {
	check := func(b []byte, whole bool) {
		t.Helper()
		if got, ok := ParseFrame(b); ok != whole || ok && string(got) != body {
			t.Errorf("Parse(%q) = %q, %v", b, got, ok)
		}
		got, err := ReadFrame(bytes.NewReader(b), nil, 100)
		if whole && (err != nil || string(got) != body) || !whole && err != ErrDamagedFrame {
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

func TestReadEnforcesItsLimit(t *testing.T) {
	if got, err := ReadFrame(strings.NewReader(frame), nil, 9); err != nil || string(got) != body {
		t.Errorf("at the limit: %q, %v", got, err)
	}
	if got, err := ReadFrame(strings.NewReader(frame), nil, 8); err != ErrDamagedFrame || cap(got) > 0 {
		t.Errorf("above the limit: %q, %v", got, err)
	}
}

func TestReadReusesABufferThatIsLargeEnough(t *testing.T) {
	for size, isReused := range map[int]bool{8: false, 9: true, 10: true} {
		buf := make([]byte, 1, size)
		got, err := ReadFrame(strings.NewReader(frame), buf, 100)
		if err != nil || string(got) != body || (&got[0] == &buf[0]) != isReused {
			t.Errorf("with a capacity of %d: %q, %v", size, got, err)
		}
	}
}

// A caller truncates a file after damage, so it must not mistake an I/O error for that.
func TestReadDistinguishesEOFAndErrorsFromDamage(t *testing.T) {
	if _, err := ReadFrame(strings.NewReader(""), nil, 100); err != io.EOF {
		t.Errorf("at the end: %v", err)
	}
	broken := errors.New("broken disk")
	for size := range len(frame) {
		if _, err := ReadFrame(io.MultiReader(strings.NewReader(frame[:size]), iotest.ErrReader(broken)), nil, 100); err != broken {
			t.Errorf("after %d bytes: %v", size, err)
		}
	}
}

func TestParseAcceptsAFrameThatEndsWithItsInput(t *testing.T) {
	for _, want := range []string{body, ""} {
		got, ok := ParseFrame(AppendFrame(nil, func(b []byte) []byte { return append(b, want...) }))
		if !ok || string(got) != want {
			t.Errorf("got %q, %v, want %q", got, ok, want)
		}
	}
}
