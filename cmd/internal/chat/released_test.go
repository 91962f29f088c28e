package chat

import (
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// The sample is from the archive of release 0.3.0 in cmd/zyre/testdata/stored. Never rewrite it.
func TestReleasedReceiptsOpen(t *testing.T) {
	const messageWithNotes = "ca865d15acbb4c3aaea751682cc062dd"
	r, err := openReceipts("testdata/inbox-ad58f38")
	check.NoError(t, err)
	if !r.has(messageWithNotes) || !slices.Equal(r.order, []string{messageWithNotes}) {
		t.Errorf("got %v, want only %s", r.order, messageWithNotes)
	}
}
