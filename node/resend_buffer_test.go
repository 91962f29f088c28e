package node

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

// The buffer returns what was sent, and always has the last half of resendBufferBytes.
func TestResendBufferKeepsTheLastMessages(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	var r resendBuffer
	type kept struct {
		at   copyRef
		msg  zre.Msg
		size int
	}
	var all []kept
	for range 3000 {
		m := zre.Msg{Kind: zre.KindWhisper, Content: make([][]byte, 1+rng.IntN(3))}
		if rng.IntN(2) == 0 {
			m.Kind, m.Group = zre.KindShout, "G"
		}
		for i := range m.Content {
			m.Content[i] = make([]byte, 1+rng.IntN(300))
			m.Content[i][0] = byte(rng.Uint32())
		}
		at, ok := r.add(m.Group, m.Content)
		if !ok {
			t.Fatalf("%d bytes are too many", contentSize(m.Content))
		}
		all = append(all, kept{at, m, contentSize(m.Content)})
	}
	size := 0
	for i := range all {
		k := &all[len(all)-1-i]
		size += k.size
		switch there := r.has(k.at); {
		case !there && size < resendBufferBytes/3: // the rest is names of groups and lengths
			t.Fatalf("message %d from the end is gone, and all since are %d bytes", i, size)
		case there && !reflect.DeepEqual(r.get(k.at), &k.msg):
			t.Fatalf("message %d from the end was %v, and is %v", i, &k.msg, r.get(k.at))
		}
	}
	if size < 4*resendBufferBytes || r.has(all[0].at) {
		t.Errorf("of %d bytes the first are still there", size)
	}
	if _, ok := r.add("", [][]byte{make([]byte, resendBufferBytes/8)}); ok {
		t.Error("one message may take an eighth")
	}
}

func TestCopyListHasNoGap(t *testing.T) {
	var l copyList
	for n := 1; n <= 3*maxCopies; n++ {
		l.add(int64(n), copyRef(n))
	}
	if len(l.refs) > maxCopies || l.refs[0] != copyRef(l.end)-copyRef(len(l.refs))+1 {
		t.Errorf("%d spots, from %d to %d", len(l.refs), l.refs[0], l.end)
	}
	if l.add(l.end+2, 7); len(l.refs) != 1 {
		t.Errorf("%d spots, with a gap among them", len(l.refs))
	}
}

func BenchmarkRecentAdd(b *testing.B) {
	var r resendBuffer
	var t copyList
	content := [][]byte{make([]byte, 64)}
	for n := range b.N {
		s, _ := r.add("", content)
		t.add(int64(n+1), s)
	}
}

// However many messages are copied at once, the last ones are there without a gap.
func TestSeriesAreKeptAsTheirMessages(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	var r resendBuffer
	var l copyList
	var said [][][]byte
	for range 200 {
		var batch [][][]byte
		for range 1 + rng.IntN(2*maxCopies) {
			f := make([]byte, rng.IntN(shortContent))
			for i := range f {
				f[i] = byte(rng.Uint32())
			}
			batch = append(batch, [][]byte{f})
		}
		if rng.IntN(3) == 0 {
			at, _ := r.add("", batch[0])
			l.add(int64(len(said)+1), at)
			batch = batch[:1]
		} else {
			r.addAll(&l, int64(len(said)), batch)
		}
		said = append(said, batch...)
		if l.end != int64(len(said)) || len(l.refs) > maxCopies || len(l.refs) < min(maxCopies/2, len(batch)) {
			t.Fatalf("%d messages noted up to %d of %d", len(l.refs), l.end, len(said))
		}
		size := 0
		for i := range l.refs {
			s, want := l.refs[len(l.refs)-1-i], said[len(said)-1-i]
			size += 8 + len(want[0])
			if !r.has(s) {
				if size <= resendBufferBytes/2-shortContent {
					t.Fatalf("message %d from the end is gone", i)
				}
				break
			}
			if got := r.get(s); got.Kind != zre.KindWhisper || !reflect.DeepEqual(got.Content, want) {
				t.Fatalf("message %d from the end was %x, and is %v", i, want, got)
			}
		}
	}
}
