package proxy

import (
	"bytes"
	"encoding/binary"
	"io"
	"math/rand/v2"
	"net"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// echo starts a server that sends everything back twice.
func echo(t *testing.T) netip.AddrPort {
	t.Helper()
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	check.NoError(t, err)
	done := make(chan struct{})
	t.Cleanup(func() { _ = l.Close(); <-done })
	go func() {
		defer close(done)
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			b := make([]byte, 100)
			for n := 0; err == nil; n, err = c.Read(b) {
				_, _ = c.Write(append(b[:n:n], b[:n]...))
			}
			_ = c.Close()
		}
	}()
	return l.Addr().(*net.TCPAddr).AddrPort()
}

func open(t *testing.T, hands Hands) *Proxy {
	t.Helper()
	p, err := Listen(hands)
	check.NoError(t, err)
	t.Cleanup(func() { check.NoError(t, p.Close()) })
	return p
}

func dial(t *testing.T, p *Proxy) net.Conn {
	t.Helper()
	c, err := net.Dial("tcp4", p.Addr().String())
	check.NoError(t, err)
	check.NoError(t, c.SetDeadline(time.Now().Add(10*time.Second)))
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// tap is a Wire that records what it passes.
type tap struct{ hosttest.Buffer }

func (w *tap) Pass(b []byte) (out []byte, end bool) {
	w.Write(b)
	return b, false
}

func TestWiresSeeBothDirections(t *testing.T) {
	var there, back tap
	p := open(t, func() (Wire, Wire) { return &there, &back })
	if b, err := io.ReadAll(dial(t, p)); err != nil || len(b) > 0 {
		t.Errorf("before it knows where to go: %q, %v", b, err)
	}
	p.To(echo(t))
	for _, text := range []string{"one", "two"} {
		c := dial(t, p)
		_, err := c.Write([]byte(text))
		check.NoError(t, err)
		got := make([]byte, 2*len(text))
		_, err = io.ReadFull(c, got)
		check.NoError(t, err)
		if string(got) != text+text {
			t.Errorf("%q came back as %q", text, got)
		}
		check.NoError(t, c.Close())
	}
	if p.Sessions() != 2 || there.String() != "onetwo" || back.String() != "oneonetwotwo" {
		t.Errorf("%d sessions, recorded %q and %q", p.Sessions(), there.String(), back.String())
	}
}

func TestCloseEndsConnections(t *testing.T) {
	p, err := Listen(func() (Wire, Wire) { return new(tap), new(tap) })
	check.NoError(t, err)
	p.To(echo(t))
	c := dial(t, p)
	_, err = c.Write([]byte("x"))
	check.NoError(t, err)
	_, err = io.ReadFull(c, make([]byte, 2))
	check.NoError(t, err)
	check.NoError(t, p.Close())
	if _, err := c.Read(make([]byte, 1)); err == nil {
		t.Error("still open")
	}
}

// stream returns a greeting and n frames, short and long ones.
func stream(n int) (all []byte, frames [][]byte) {
	frames = [][]byte{bytes.Repeat([]byte{0xFF}, greetingSize)}
	for i := range n {
		body := bytes.Repeat([]byte{byte(i)}, 1+17*i)
		f := []byte{0, byte(len(body))}
		if len(body) > 255 {
			f = binary.BigEndian.AppendUint64([]byte{2}, uint64(len(body)))
		}
		frames = append(frames, append(f, body...))
	}
	return bytes.Join(frames, nil), frames
}

func TestUnitsAreFrames(t *testing.T) {
	all, frames := stream(40)
	for _, step := range []int{1, 7, 100, len(all)} {
		var u frameSplitter
		var got [][]byte
		for part := range slices.Chunk(all, step) {
			u.take(part)
			for f := u.next(); f != nil; f = u.next() {
				got = append(got, bytes.Clone(f))
			}
		}
		if !slices.EqualFunc(got, frames, bytes.Equal) {
			t.Errorf("in steps of %d: %d units, want %d", step, len(got), len(frames))
		}
	}
}

// TestPreamblesAndRecordsAreUnits plays a connection through a relay. Each unit must pass as soon
// as its last byte has arrived, because the other end waits for it.
func TestPreamblesAndRecordsAreUnits(t *testing.T) {
	greeting := bytes.Repeat([]byte{0xFF}, greetingSize)
	request := new(preamble.Preamble).Append(nil)
	session := record.NewSession(record.AES256GCM, func(string) [32]byte { return [32]byte{} }, false)
	const there, back = 0, 1
	type step struct {
		way  int
		unit []byte
	}
	toRelay := []step{{there, request}, {back, greeting}, {back, []byte{byte(preamble.OK)}}}
	for name, steps := range map[string][]step{
		"accepted": slices.Concat(toRelay, toRelay, []step{
			{back, greeting}, {there, greeting}, {back, []byte("\x04\x06\x05HELLO")},
			{there, session.Seal(nil, []byte("short"))}, {there, session.Seal(nil, make([]byte, record.MaxPayload))},
		}),
		// This status equals the flags of a command.
		"refused": slices.Concat(toRelay, []step{{back, greeting}, {there, request}, {back, []byte{byte(preamble.NoListener)}}}),
	} {
		m := NewMeddler(1)
		m.Stop()
		var wires [2]Wire
		wires[there], wires[back] = m.Hands()
		for i, s := range steps {
			last := len(s.unit) - 1
			if out, _ := wires[s.way].Pass(s.unit[:last]); len(out) > 0 {
				t.Fatalf("%s, step %d: %d bytes passed before the unit was complete", name, i, len(out))
			}
			if out, _ := wires[s.way].Pass(s.unit[last:]); !bytes.Equal(out, s.unit) {
				t.Fatalf("%s, step %d: %d of %d bytes passed", name, i, len(out), len(s.unit))
			}
		}
	}
}

func TestLongFramesPassInPieces(t *testing.T) {
	const size = maxFrame + 1000
	head := binary.BigEndian.AppendUint64([]byte{2}, size)
	all := slices.Concat(make([]byte, greetingSize), head, make([]byte, size), []byte{0, 1, 'x'})
	var u frameSplitter
	units, total := 0, 0
	for part := range slices.Chunk(all, 10_000) {
		u.take(part)
		for f := u.next(); f != nil; f = u.next() {
			units++
			total += len(f)
		}
	}
	if total != len(all) || units < 9 {
		t.Errorf("%d units of %d bytes, want %d bytes", units, total, len(all))
	}
}

// through passes a stream in parts through one direction.
func through(m *Meddler, rate int, seed uint64, all []byte) (out []byte, end bool) {
	w := m.wire()
	w.rate, w.rnd = rate, rand.New(rand.NewPCG(seed, seed))
	for part := range slices.Chunk(all, 333) {
		more, end := w.Pass(part)
		out = append(out, more...)
		if end {
			return out, true
		}
	}
	return out, false
}

func TestMeddlerCorruptsData(t *testing.T) {
	all, _ := stream(40)
	m := NewMeddler(1)
	if out, end := through(m, 0, 1, all); end || !bytes.Equal(out, all) {
		t.Error("who does nothing changes something")
	}
	ended := 0
	for seed := range uint64(200) {
		before, _ := m.Counts()
		out, end := through(m, 30, seed, all)
		after, _ := m.Counts()
		if changed := !slices.Equal(before, after); changed == bytes.Equal(out, all) {
			t.Errorf("seed %d: changed is %v, counted from %v to %v", seed, !changed, before, after)
		}
		if end != (before[Truncate] != after[Truncate]) {
			t.Errorf("seed %d: its end is %v, counted from %v to %v", seed, end, before, after)
		}
		if end {
			ended++
		}
		once, _ := through(NewMeddler(1), 30, seed, all)
		if again, _ := through(NewMeddler(1), 30, seed, all); !bytes.Equal(once, again) {
			t.Errorf("seed %d: not the same twice", seed)
		}
	}
	counts, passed := m.Counts()
	for k, c := range counts {
		if c.Times < 20 || c.Bytes < 20 {
			t.Errorf("%v: %+v", Kind(k), c)
		}
	}
	if ended == 0 || passed < 100*len(all) {
		t.Errorf("%d ended, %d bytes passed", ended, passed)
	}
	m.Forbid = func([]byte) bool { return true }
	if out, end := through(m, 1, 1, all); end || !bytes.Equal(out, all) {
		t.Error("what is forbidden is done")
	}
	m.Forbid = nil
	m.Stop()
	if out, end := through(m, 1, 1, all); end || !bytes.Equal(out, all) {
		t.Error("a stopped connection continues")
	}
}
