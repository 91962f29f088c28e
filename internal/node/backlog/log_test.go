package backlog

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

// entry is a message in a log, and what the log returned for it.
type entry struct {
	msg  *zre.Msg
	wire [][]byte // the memory that a connection would write
	want []byte
}

func randomMsg(rng *rand.Rand) *zre.Msg {
	m := &zre.Msg{Kind: zre.KindWhisper}
	if rng.IntN(3) == 0 {
		m.Kind = zre.KindShout
		m.Group = string(bytes.Repeat([]byte{'g'}, []int{1, 248, 249, 255}[rng.IntN(4)]))
	}
	for range 1 + rng.IntN(2)*rng.IntN(4) {
		sizes := []int{0, 1, 64, 64, 255, 256, maxPrefix, minBody - 1, minBody, 70_000}
		frame := make([]byte, sizes[rng.IntN(1+rng.IntN(len(sizes)))])
		for i := 0; i < len(frame); i += 50 {
			frame[i] = byte(rng.Uint32())
		}
		m.Content = append(m.Content, frame)
	}
	return m
}

func sizeOf(content [][]byte) int { return len(bytes.Join(content, nil)) }

// encode is the plain way to encode a message.
func encode(m *zre.Msg, seq uint16) []byte {
	head := zre.AppendHead(nil, m)
	zre.PutSeq(head, seq)
	return appendFrames(nil, slices.Concat([][]byte{head}, m.Content), false)
}

// add appends m in one of the ways that accept it.
func add(t *testing.T, rng *rand.Rand, l *Log, m *zre.Msg) entry {
	t.Helper()
	var w Wire
	seq := uint16(rng.Uint32())
	size := sizeOf(m.Content)
	switch way := rng.IntN(3); {
	case m.Kind == zre.KindWhisper && way == 0:
		l.AddWhisper(m.Content, size, seq, &w)
	case m.Kind == zre.KindWhisper && way == 1 && len(m.Content) == 1 && size <= 255:
		l.AddSeries([][][]byte{m.Content}, seq, &w)
	default:
		l.Add(m, seq, NewBody(m.Content, size), &w)
	}
	if w.Msgs != 1 || w.Bytes != zre.HeadSize(m)+size {
		t.Fatalf("one message of %d bytes counts as %d with %d bytes", zre.HeadSize(m)+size, w.Msgs, w.Bytes)
	}
	return entry{msg: m, wire: [][]byte{w.Inline, w.Body}, want: encode(m, seq)}
}

// Whatever is added and removed, the encoding of the remaining messages stays intact, and they can be replayed.
func TestLogKeepsWhatIsNotRemoved(t *testing.T) {
	for seed := range uint64(30) {
		rng := rand.New(rand.NewPCG(seed, 1))
		var l *Log
		var entries []entry
		for range 300 {
			if l == nil {
				l = New()
			}
			entries = append(entries, add(t, rng, l, randomMsg(rng)))
			if keep := rng.IntN(len(entries) + 1); rng.IntN(10) == 0 {
				if l = l.KeepLast(keep); l.Len() != keep || (l == nil) != (keep == 0) {
					t.Fatalf("seed %d: KeepLast(%d) leaves %d messages", seed, keep, l.Len())
				}
			}
			entries = entries[len(entries)-l.Len():]
			if rng.IntN(10) == 0 {
				checkLog(t, l, entries, rng.IntN(len(entries)+2))
			}
		}
	}
}

func checkLog(t *testing.T, l *Log, entries []entry, replay int) {
	t.Helper()
	size := 0
	for i, e := range entries {
		size += len(e.want)
		if !bytes.Equal(bytes.Join(e.wire, nil), e.want) {
			t.Fatalf("the encoding of message %d of %d is wrong", i, len(entries))
		}
	}
	if l.Size() < size || l.Size() > size+maxChunk {
		t.Fatalf("Size is %d for messages of %d bytes", l.Size(), size)
	}
	want := entries[max(0, len(entries)-replay):]
	for m, body := range l.Last(replay) {
		var w Wire
		New().Add(m, 7, body, &w)
		if len(want) == 0 || !bytes.Equal(slices.Concat(w.Inline, w.Body), encode(want[0].msg, 7)) {
			t.Fatalf("a replayed message is wrong, with %d to go", len(want))
		}
		if body != nil {
			body.release()
		}
		want = want[1:]
	}
	if len(want) > 0 {
		t.Fatalf("%d messages were not replayed", len(want))
	}
}

func TestSeriesEndsWithItsChunk(t *testing.T) {
	whispers := slices.Repeat([][][]byte{{bytes.Repeat([]byte{7}, 100)}}, 1000)
	l := New()
	var got, want []byte
	for sent := 0; sent < len(whispers); {
		var w Wire
		l.AddSeries(whispers[sent:], uint16(5+sent), &w)
		if w.Msgs == 0 || w.Bytes != w.Msgs*(whisperHead+100) || len(w.Inline) > maxChunk {
			t.Fatalf("%d messages with %d bytes take %d", w.Msgs, w.Bytes, len(w.Inline))
		}
		got = append(got, w.Inline...)
		sent += w.Msgs
	}
	for i, content := range whispers {
		want = append(want, encode(&zre.Msg{Kind: zre.KindWhisper, Content: content}, uint16(5+i))...)
	}
	if !bytes.Equal(got, want) || l.Len() != len(whispers) {
		t.Errorf("the series has %d messages and %d bytes, want %d and %d", l.Len(), len(got), len(whispers), len(want))
	}
}

func TestBodyLivesUntilItsLastUserIsDone(t *testing.T) {
	m := &zre.Msg{Kind: zre.KindShout, Group: "G", Content: [][]byte{[]byte("topic"), bytes.Repeat([]byte{1}, minBody)}}
	body := NewBody(m.Content, sizeOf(m.Content))
	fast, slow := New(), New()
	var first, second Wire
	fast.Add(m, 2, body, &first)
	slow.Add(m, 9, body, &second)
	if &first.Body[0] != &second.Body[0] || len(first.Body) != minBody {
		t.Fatal("the recipients do not share exactly the large frame")
	}
	fast.KeepLast(0)
	NewBody([][]byte{make([]byte, minBody)}, minBody) // would reuse the memory
	if !bytes.Equal(slices.Concat(second.Inline, second.Body), encode(m, 9)) {
		t.Error("the slow recipient's message has changed")
	}
}
