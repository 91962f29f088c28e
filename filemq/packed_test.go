package filemq_test

import (
	"bytes"
	"strconv"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/filemq/memstore"
)

// subscribedServer returns a server whose client waits for files.
func subscribedServer(t *testing.T, inbox *memstore.Store) (*rawPeer, *watcher) {
	d, w := rawServer(t, inbox)
	d.want(ohai)
	d.send(ohaiOK)
	d.want(resyncPhotos)
	d.send(icanhazOK)
	return d, w
}

func packedChunk(offset int, chunk []byte, size string) wire.Msg {
	m := wire.Msg{Kind: wire.CHEEZBURGER, Op: wire.Create, Name: "/photos/f", Offset: uint64(offset), Chunk: chunk}
	m.Headers.Add("zstd", size)
	return m
}

func TestOneReadMayUnpackToManyChunks(t *testing.T) {
	const size = 100_000
	inbox := store()
	d, w := subscribedServer(t, inbox)
	var want []byte
	for i := range 20 {
		plain := bytes.Repeat([]byte{byte(i)}, size)
		m := packedChunk(len(want), zstd.EncodeTo(nil, plain), strconv.Itoa(size))
		d.conn.Queue(m.Append(nil), nil)
		want = append(want, plain...)
	}
	d.message(wire.Msg{Kind: wire.CHEEZBURGER, Op: wire.Create, Name: "/photos/f", Offset: uint64(len(want)), EOF: true})
	w.kind(filemq.Delivered, "/photos/f")
	if got, _ := inbox.Get("f"); !bytes.Equal(got, want) {
		t.Errorf("%d other bytes have arrived", len(got))
	}
}

func TestBadCompressedChunkClosesTheConnection(t *testing.T) {
	million := zstd.EncodeTo(nil, make([]byte, 1_000_000))
	for name, m := range map[string]wire.Msg{
		"too large":      packedChunk(0, million, "1000000"),
		"more than said": packedChunk(0, million, "1000"),
		"less than said": packedChunk(0, zstd.EncodeTo(nil, []byte("data")), "1000"),
		"no number":      packedChunk(0, million, "many"),
		"no zstd":        packedChunk(0, []byte("data"), "4"),
	} {
		t.Run(name, func(t *testing.T) {
			d, w := subscribedServer(t, store())
			d.message(m)
			if ev := w.kind(filemq.Disconnected, ""); !strings.Contains(ev.Reason, "invalid compressed data") {
				t.Errorf("%+v", ev)
			}
		})
	}
}
