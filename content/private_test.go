package content_test

import (
	"crypto/sha256"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// listedNames returns the stored and partial files that a subscription would list.
func listedNames(t *testing.T, store filemq.Store) string {
	var names []string
	for _, e := range check.Must(store.Snapshot(t.Context())).Entries {
		names = append(names, e.Path)
	}
	for _, p := range check.Must(store.Partials(t.Context())) {
		names = append(names, p.Entry.Path)
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func TestASubscriptionListsNoPrivateFileOfAnotherSender(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	node := m.node("hr")
	hr := m.attach(node, content.Options{Overwrite: true})
	data := []byte(strings.Repeat("x", 200_000))
	var open []filemq.Partial
	for kind, isPrivate := range map[string]bool{"private": true, "public": false} {
		ann := content.InboxForSender(hr.Content, "ann", false, isPrivate)
		for _, state := range []string{"stored", "partial"} {
			e := filemq.Entry{Path: kind + "-" + state, Size: int64(len(data)), SHA256: sha256.Sum256(data)}
			p := check.Must(ann.Create(t.Context(), e))
			check.Must(p.WriteAt(data[:100_000], 0))
			if state == "partial" {
				open = append(open, p)
				continue
			}
			check.Must(p.WriteAt(data[100_000:], 100_000))
			check.Must(p.Commit(t.Context(), e))
		}
	}
	wantLists := func(when string) {
		t.Helper()
		const public = "public-partial public-stored"
		check.Equal(t, "bob's list "+when, listedNames(t, content.InboxForClaim(hr.Content, "bob", false)), public)
		check.Equal(t, "bob's list with --force "+when, listedNames(t, content.InboxForClaim(hr.Content, "bob", true)), public)
		check.Equal(t, "ann's list "+when, listedNames(t, content.InboxForClaim(hr.Content, "ann", false)), "private-partial private-stored "+public)
	}
	wantLists("during the transfers")
	for _, p := range open {
		check.NoError(t, p.Close())
	}
	wantLists("after an interruption")
	hr.close()
	hr = m.attach(node, content.Options{Inbox: hr.inbox, Overwrite: true})
	wantLists("after a restart")
}
