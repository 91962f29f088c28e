package content

import (
	"context"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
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
	c := &Content{ctx: t.Context(), senders: &senders{Receipts: receipts}, recheck: make(chan struct{}, 1)}
	hooks.Of(&c.opt).HasGate = true
	b := &inbox{Store: store, sender: "ann", senders: c.senders, rights: &rights{c: c, sender: "ann"}, incoming: new(incomingFiles)}
	b.requestAgain(canceled, "f")
	check.Equal(t, "the rechecks for a file that a roll-out needs", len(c.recheck), 1)
}
