package zrelog

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// The ring behaves like a slice whose oldest records are removed.
func TestRing(t *testing.T) {
	const maxBytes, most = 60_000, 128
	g := newRing(most, maxBytes)
	rnd := rand.New(rand.NewPCG(1, 2))
	var model []string
	for i := 1; i < 5000; i++ {
		text := strings.Repeat("x", recordBytes+rnd.IntN(rnd.IntN(5000)+1)) + fmt.Sprint(i)
		if seq := g.push([]byte(text)); seq != uint64(i) {
			t.Fatalf("record %d has the number %d", i, seq)
		}
		model = append(model, text)
		size := 0
		for at := len(model) - 1; at >= 0; at-- {
			if size += frameBytes + len(model[at]); size > maxBytes && at < len(model)-1 || len(model)-at > most {
				model = model[at+1:]
				break
			}
		}
		buf := make([][]byte, 200)
		n, at := g.read(buf, 0)
		if n != len(model) || int(at) != i-len(model)+1 {
			t.Fatalf("after %d it holds %d from %d on, want %d", i, n, at, len(model))
		}
		for k := range n {
			if string(buf[k][recordBytes:]) != model[k][recordBytes:] || binary.BigEndian.Uint64(buf[k][seqAt:]) != at+uint64(k) {
				t.Fatalf("after %d, number %d is %.40q", i, at+uint64(k), buf[k])
			}
		}
		if n, at := g.read(buf[:3], uint64(i)); n != 1 || at != uint64(i) {
			t.Fatalf("the last one is read as %d from %d on", n, at)
		}
		if n, _ := g.read(buf, uint64(i+1)); n != 0 {
			t.Fatal("a record that is still to come was read")
		}
	}
}

// A single record may exceed the limit for all records.
func TestRingAcceptsALargeRecord(t *testing.T) {
	g := newRing(8, 1000)
	for range 5 {
		if g.push(make([]byte, MaxFrame)); g.next-g.first != 1 || g.bytes != MaxFrame+frameBytes {
			t.Fatalf("%d records, %d bytes", g.next-g.first, g.bytes)
		}
	}
}

func TestAReservationLiftsTheLimitsOfARing(t *testing.T) {
	frame := make([]byte, 1000-frameBytes)
	g := newRing(firstFrames, 100_000)
	g.reserve(500_000)
	for range 600 {
		g.push(frame)
	}
	if held := g.next - g.first; held != 500 {
		t.Errorf("the ring holds %d records, want 500", held)
	}
	g.reserve(0)
	g.push(frame)
	buf := make([][]byte, 600)
	held, first := g.read(buf, 0)
	if held != firstFrames || len(g.frames) != firstFrames {
		t.Errorf("afterwards, it holds %d records in %d slots, want %d", held, len(g.frames), firstFrames)
	}
	if got := binary.BigEndian.Uint64(buf[0][seqAt:]); got != first {
		t.Errorf("the oldest record is %d, want %d", got, first)
	}
}
