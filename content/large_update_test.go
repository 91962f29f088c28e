package content_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"net/netip"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/content/internal/pieces"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
)

// collidingFile has the content of the old version during the first pass. Its chunk list is therefore what
// a collision of their short digests would cause.
type collidingFile struct {
	entry     filemq.Entry
	old, data []byte
	read      atomic.Int64
}

func (f *collidingFile) Entry() filemq.Entry { return f.entry }
func (f *collidingFile) Close() error        { return nil }

func (f *collidingFile) ReadAt(b []byte, off int64) (int, error) {
	if f.read.Add(int64(len(b))) <= f.entry.Size {
		return copy(b, f.old[off:]), nil
	}
	return copy(b, f.data[off:]), nil
}

// inboxWith returns a receiver, and its inbox for a sender that has delivered the file "image".
func inboxWith(t *testing.T, data []byte) (*station, filemq.Store) {
	m := &mesh{t: t}
	bob := m.attach(m.node("bob"), content.Options{})
	inbox := content.InboxOf(bob.Content, zyre.Peer{Name: "alice"})
	check.Must(inbox.Snapshot(t.Context())) // waits for the first scan
	e := filemq.Entry{Path: "image", Size: int64(len(data))}
	part := check.Must(inbox.Create(t.Context(), e))
	check.Must(part.WriteAt(data, 0))
	check.Must(part.Commit(t.Context(), e))
	return bob, inbox
}

func TestAWrongDeltaUpdateIsRepeatedOnce(t *testing.T) {
	t.Parallel()
	old := []byte(random(t, 600_000, 1))
	data := bytes.Clone(old)
	data[1000]++
	for digest, isRight := range map[filemq.SHA256]bool{sha256.Sum256(data): true, {1}: false} {
		bob, inbox := inboxWith(t, old)
		f := &collidingFile{entry: filemq.Entry{Path: "image", Size: int64(len(data)), SHA256: digest}, old: old, data: data}
		open := func(string, filemq.SHA256) (filemq.Content, bool, error) { return f, true, nil }
		host := check.Must(pieces.Listen(t.Context(), pieces.Config{Listen: "127.0.0.1:0", Open: open}))
		t.Cleanup(func() { host.Close() })
		from := filemq.Origin{Addr: netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), host.Port())}
		_, had, err := inbox.(filemq.Fetcher).Fetch(t.Context(), f.entry, from, func(int64) {})
		if !isRight {
			check.Equal(t, "a wrong file has failed", err != nil, true)
			bob.has("image", string(old))
			continue
		}
		check.NoError(t, err)
		check.Equal(t, "the old version was used", had > 0, true)
		bob.has("image", string(data))
	}
}

func TestALargeFileIsReadAgainOnlyIfItWasTouched(t *testing.T) {
	long.Only(t)
	t.Parallel()
	canceled, cancel := context.WithCancel(t.Context()) // makes reading fail
	cancel()
	for _, size := range []int{100, content.AlwaysReadBelow} {
		bob, _ := inboxWith(t, make([]byte, size))
		version := func() disk.Version { return disk.VersionOf(check.Must(os.Stat(bob.path("image")))) }
		delivered := version()
		file := check.Must(os.Open(bob.path("image")))
		isReliable := delivered.HasChangeTime() && disk.KeepsChangeTime(file)
		check.NoError(t, file.Close())
		_, err := content.ReplacedDigest(canceled, bob.Content, "image")
		check.Equal(t, "it was read", err != nil, size < content.AlwaysReadBelow || !isReliable)

		mine := strings.Repeat("x", size)
		bob.edit("image", mine)
		for delivered.HasChangeTime() && version() == delivered { // within one tick of the kernel's clock
			bob.edit("image", mine)
		}
		got := check.Must(content.ReplacedDigest(t.Context(), bob.Content, "image"))
		check.Equal(t, "the digest after an edit", got, sha256.Sum256([]byte(mine)))
	}
}
