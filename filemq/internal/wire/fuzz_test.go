package wire

import (
	"bytes"
	"errors"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// FuzzParse checks that a parsed message can be written and parsed again, and that
// parsing allocates no more than a path and a reason need.
func FuzzParse(f *testing.F) {
	for _, v := range vectors {
		f.Add(unhex(f, v.frame))
	}
	f.Add(unhex(f, "aaa305000000012fffffffff00000000"))
	f.Fuzz(func(t *testing.T, frame []byte) {
		var m Msg
		var err error
		bound := uint64(min(len(frame), MaxPath) + 1024)
		if n := hosttest.Allocated(bound, func() { m, err = Parse(frame) }); n > bound {
			t.Fatalf("%d bytes cost %d bytes of memory, want at most %d", len(frame), n, bound)
		}
		if err != nil {
			if !errors.Is(err, ErrMalformed) || !same(m, Msg{}) {
				t.Fatalf("%+v, %v", &m, err)
			}
			return
		}
		again := m.Append(nil)
		if len(again) != m.Size() || len(again) > len(frame) {
			t.Fatalf("%x was read, %x written", frame, again)
		}
		m2, err := Parse(again)
		if err != nil || !same(m, m2) {
			t.Fatalf("%+v became %+v, %v", &m, &m2, err)
		}
		pairs := 0
		for name, value := range m.Options.All() {
			if pairs++; !bytes.Contains(frame, name) || !bytes.Contains(frame, value) {
				t.Fatalf("%q=%q is not in the frame", name, value)
			}
		}
		if pairs != m.Options.Len() {
			t.Fatalf("%d options, %d read", m.Options.Len(), pairs)
		}
	})
}
