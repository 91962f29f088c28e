package zre

import (
	"encoding/hex"
	"errors"
	"reflect"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// allocationBound returns how much memory decoding n bytes may take. A header of 5 bytes on the
// wire takes 32 in memory, and the sizes of texts are rounded up. The constant allows for an
// error.
func allocationBound(n int) uint64 { return 8*uint64(n) + 4096 }

func FuzzDecode(f *testing.F) {
	for _, v := range vectors {
		frames := unhex(f, v.frames)
		var content []byte
		if len(frames) > 1 {
			content = frames[1]
		}
		f.Add(frames[0], content, uint8(len(frames)-1))
	}
	for _, text := range []string{"aaa006020001", "aaa106030002", "aaa163020002", "aaa10102", "aaa10102000100ffffffff0000", "aaa1010200010000000400"} {
		f.Add(unhex(f, text)[0], []byte("content"), uint8(1))
	}
	f.Fuzz(func(t *testing.T, head, content []byte, copies uint8) {
		frames := [][]byte{head}
		for range copies {
			frames = append(frames, content)
		}
		var m Msg
		var err error
		bound := allocationBound(len(head))
		if n := hosttest.Allocated(bound, func() { m, err = Parse(frames) }); n > bound {
			t.Fatalf("%d bytes cost %d bytes of memory, want at most %d", len(head), n, bound)
		}
		if err != nil {
			if errors.Is(err, ErrForeign) == errors.Is(err, ErrMalformed) {
				t.Fatalf("error is neither foreign nor malformed, or both: %v", err)
			}
			return
		}
		if err := Validate(&m, Limits{}); (err == nil) != m.Kind.Known() {
			t.Fatalf("%+v was received but may not be sent: %v", m, err)
		}
		again := AppendHead(nil, &m)
		if len(again) != HeadSize(&m) {
			t.Fatalf("HeadSize is %d, appended %d", HeadSize(&m), len(again))
		}
		if len(again) > len(head) || (m.Kind.Known() && string(again) != string(head[:len(again)])) {
			t.Fatalf("%x was read, %x written", head, again)
		}
		frames[0] = again
		if m2, err := Parse(frames); err != nil || !reflect.DeepEqual(m, m2) {
			t.Fatalf("%+v became %+v, %v", m, m2, err)
		}
	})
}

func FuzzHeaders(f *testing.F) {
	f.Add(AppendHeaders(nil, nil))
	f.Add(AppendHeaders(nil, Headers{{"X-ROLE", "worker"}, {"X-EMPTY", ""}, {"X-ROLE", "again"}}))
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 1, 'A', 0, 0, 0, 0})
	f.Add([]byte{0, 0, 1, 0, 1, 'A', 0, 0, 0, 0})
	f.Add(make([]byte, 4+5*DefaultHeaders))
	f.Fuzz(func(t *testing.T, packed []byte) {
		var h Headers
		var rest []byte
		var err error
		bound := allocationBound(len(packed))
		if n := hosttest.Allocated(bound, func() { h, rest, err = parseHeaders(packed, Limits{}) }); n > bound {
			t.Fatalf("%d bytes cost %d bytes of memory, want at most %d", len(packed), n, bound)
		}
		if err != nil {
			if !errors.Is(err, ErrMalformed) {
				t.Fatal(err)
			}
			return
		}
		if again := append(AppendHeaders(nil, h), rest...); string(again) != string(packed) {
			t.Fatalf("%x was read, %x written", packed, again)
		}
	})
}

func FuzzBeacon(f *testing.F) {
	for _, text := range []string{plainVector, leaveVector, secureVector, secureLeaving, plainVector + keyVector} {
		packet, _ := hex.DecodeString(text)
		f.Add(packet)
	}
	f.Fuzz(func(t *testing.T, packet []byte) {
		b, err := ParseBeacon(packet)
		if err != nil {
			if errors.Is(err, ErrNotBeacon) == errors.Is(err, ErrBeaconKey) || b != (Beacon{}) {
				t.Fatalf("%+v, %v", b, err)
			}
			return
		}
		again := b.Append(nil)
		if string(again) != string(packet[:len(again)]) {
			t.Fatalf("%x was read, %x written", packet, again)
		}
		if b2, err := ParseBeacon(again); err != nil || b2 != b {
			t.Fatalf("%+v became %+v, %v", b, b2, err)
		}
	})
}

func FuzzEndpoint(f *testing.F) {
	for _, s := range []string{
		"tcp://127.0.0.1:49152", "tcp://[fe80::1%eth0]:49152", "tcp://[::ffff:10.0.0.1]:1", "tcp://Example.ORG:65535",
		"tcp://*:1", "tcp://(null):49152", "tcp://[<nil>]:49152", "ipc://x", "tcp://[::ffff:10.0.0.1%eth0]:1",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		e, err := ParseEndpoint(s)
		if err != nil {
			if !errors.Is(err, ErrEndpoint) || e.Host != "" || len(err.Error()) > 8*maxText {
				t.Fatalf("%+v, %v", e, err)
			}
			return
		}
		if e.Port == 0 || e.Host == "" {
			t.Fatalf("%q is %+v", s, e)
		}
		addr, literal := e.Addr()
		if literal && addr.String() != e.Host {
			t.Fatalf("%q: the host is %q and the address %v", s, e.Host, addr)
		}
		sent, err := ParseEndpoint(e.String())
		if err != nil || sent.Port != e.Port || sent.String() != e.String() {
			t.Fatalf("%q is sent as %s and read as %+v, %v", s, e, sent, err)
		}
		if addr.Zone() == "" && sent != e {
			t.Fatalf("%q: %+v became %+v", s, e, sent)
		}
	})
}

func FuzzID(f *testing.F) {
	for _, s := range []string{
		vectorID.String(), "{00010203-0405-0607-0809-0a0b0c0d0e0f}", "urn:uuid:00010203-0405-0607-0809-0a0b0c0d0e0f", "node",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		id, err := ParseID(s)
		if err != nil {
			return
		}
		if again, err := ParseID(id.String()); err != nil || again != id {
			t.Fatalf("%q is %v and then %v, %v", s, id, again, err)
		}
		if got, err := ParseIdentity(AppendIdentity(nil, id)); err != nil || got != id {
			t.Fatalf("identity of %v reads as %v, %v", id, got, err)
		}
	})
}
