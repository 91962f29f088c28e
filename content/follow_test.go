package content

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestAMissingFileCausesARecheck(t *testing.T) {
	dir := t.TempDir()
	store, err := filestore.Open(filestore.Config{Dir: dir})
	check.NoError(t, err)
	defer store.Close()
	receipts, err := fileguard.Open(dir, formats.Senders, nil)
	check.NoError(t, err)
	defer receipts.Close()
	canceled, cancel := context.WithCancel(t.Context())
	cancel() // The gate is never set.
	for name, notice := range map[string]func(*inbox){
		"listed by a mirror":   func(b *inbox) { b.noteListed("f") },
		"needed by a roll-out": func(b *inbox) { b.requestAgain(canceled, "f") },
		"listed while a mirror deletes it": func(b *inbox) {
			check.NoError(t, receipts.Put(fileguard.Receipt{Name: "deleted", Sender: "ann", SHA256: strings.Repeat("ab", 32)}))
			b.noteListed("deleted")
			hosttest.WriteFiles(t, dir, "deleted")
			b.rights.c.gate.isSet = make(chan struct{})
			b.rights.c.gate.set(nil, nil)
			unlock, _, err := b.lock(t.Context(), "deleted", filemq.SHA256{})
			check.NoError(t, err)
			defer unlock(false)
			b.noteListed("deleted")
			check.Equal(t, "the rechecks before the mirror has deleted it", len(b.rights.c.recheck), 0)
			check.NoError(t, os.Remove(filepath.Join(dir, "deleted")))
			b.noteListed("deleted")
		},
	} {
		c := &Content{ctx: t.Context(), senders: &senders{Receipts: receipts}, recheck: make(chan struct{}, 1)}
		hooks.Of(&c.opt).HasGate = true
		notice(&inbox{
			Store: store, sender: "ann", senders: c.senders, rights: &rights{c: c, sender: "ann"},
			incoming: new(incomingFiles), mirror: new(fileguard.Mirror),
		})
		if len(c.recheck) == 0 {
			t.Errorf("a file that is %s causes no recheck", name)
		}
	}
}
