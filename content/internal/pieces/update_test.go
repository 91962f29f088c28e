package pieces

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// oldVersion is a version whose reads after the first pass are those of later.
type oldVersion struct {
	filemq.Content
	left  int64
	later func(b []byte) (int, error)
}

func (o *oldVersion) ReadAt(b []byte, off int64) (int, error) {
	if o.left <= 0 && o.later != nil {
		return o.later(b)
	}
	o.left -= int64(len(b))
	return o.Content.ReadAt(b, off)
}

// update starts to get a file of which the peer has an old version.
func (p *peer) update(want filemq.Entry, old []byte, later func([]byte) (int, error)) *getting {
	p.t.Helper()
	if err := p.store.Put("old", old, time.Unix(1, 0)); err != nil {
		p.t.Fatal(err)
	}
	g := p.get(want, nil)
	g.job.Old = func() (filemq.Content, error) {
		c, err := p.store.Open(p.t.Context(), "old")
		return &oldVersion{c, int64(len(old)), later}, err
	}
	return g
}

func TestABadOldVersionOnlyCostsBytes(t *testing.T) {
	for name, later := range map[string]func([]byte) (int, error){
		"unreadable": func([]byte) (int, error) { return 0, filemq.ErrChanged },
		"changed unnoticed": func(b []byte) (int, error) {
			clear(b)
			return len(b), nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			alice, bob := newPeer(t, true), newPeer(t, false)
			data, e := alice.publish(4)
			g := bob.update(e, slices.Concat(data[:300_000], data[301_000:]), later)
			g.run(t.Context(), alice)
			g.has(data)
			if g.Had() > 10_000 || alice.Stats().Sent > uint64(e.Size)+20_000 {
				t.Errorf("%d bytes were there: %+v", g.Had(), alice.Stats())
			}
		})
	}
}

// A digest collision has the same effect as a wrong chunk list.
func TestAWrongListOfChunksOnlyCostsBytes(t *testing.T) {
	for name, spoil := range map[string]func([]deltaChunk) []deltaChunk{
		"of the old version": func(chunks []deltaChunk) []deltaChunk { return chunks },
		"too short":          func(chunks []deltaChunk) []deltaChunk { return chunks[1:] },
		"with a gap": func(chunks []deltaChunk) []deltaChunk {
			chunks[1].Digest[0]++
			return chunks
		},
	} {
		t.Run(name, func(t *testing.T) {
			alice, bob := newPeer(t, true), newPeer(t, false)
			data, e := alice.publish(4)
			old := bytes.Clone(data)
			old[100_000]++
			chunks, err := cutChunks(t.Context(), bytes.NewReader(old), e.Size)
			if err != nil {
				t.Fatal(err)
			}
			f := alice.file(fileID{e.Path, e.SHA256})
			f.mu.Lock()
			f.chunks = appendChunks(nil, spoil(chunks))
			f.mu.Unlock()
			g := bob.update(e, old, nil)
			g.run(t.Context(), alice)
			g.has(data)
			if sent := int64(alice.Stats().Sent); sent < chunk || sent > e.Size {
				t.Errorf("%d bytes were sent", sent)
			}
		})
	}
}

func TestTheChunkListOutlivesItsConnections(t *testing.T) {
	alice := newPeer(t, true)
	_, e := alice.publish(2)
	f := alice.file(fileID{e.Path, e.SHA256})
	visitor := &uploader{}
	if err := f.join(visitor); err != nil {
		t.Fatal(err)
	}
	first, err := f.cut(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	f.leave(visitor)
	// The file is closed now, so reading it again would fail.
	if again, err := f.cut(t.Context()); err != nil || !bytes.Equal(again, first) {
		t.Errorf("the list has %d bytes instead of %d, %v", len(again), len(first), err)
	}
}

func TestGapsOfAPiece(t *testing.T) {
	have := []filemq.Span{{Start: 0, End: 110}, {Start: 120, End: 130}, {Start: 190, End: 250}}
	for off, want := range map[int64][]deltaRange{
		0: nil, 100: {{Start: 10, End: 20}, {Start: 30, End: 90}}, 200: {{Start: 50, End: 100}}, 250: {{Start: 0, End: 100}},
	} {
		if got := gapsOf(have, off, 100); !slices.Equal(got, want) {
			t.Errorf("at %d: %v, want %v", off, got, want)
		}
	}
	have = nil
	for at := int64(1); at < 1000; at += 2 {
		have = append(have, filemq.Span{Start: at, End: at + 1})
	}
	if gaps := gapsOf(have, 0, 1000); len(gaps) != maxDeltaRanges || gaps[len(gaps)-1].End != 1000 {
		t.Errorf("%d gaps, and the last is %v", len(gaps), gaps[len(gaps)-1])
	}
}

func TestTrustedChunksNeedNoPieceDigestsUnlessResumed(t *testing.T) {
	for _, isResumed := range []bool{false, true} {
		alice, bob := newPeer(t, true), newPeer(t, false)
		data, e := alice.publish(4)
		g := bob.update(e, slices.Concat(data[:300_000], data[301_000:]), nil)
		g.job.TrustsChunks = true
		if isResumed {
			check.Must(g.job.Part.WriteAt([]byte("damaged"), 0))
		}
		g.run(t.Context(), alice)
		g.has(data)
		check.Equal(t, "the digests were requested", g.digests() != nil, isResumed)
		check.Equal(t, "nearly all was reused", g.Had() > e.Size-20_000, !isResumed)
	}
}
