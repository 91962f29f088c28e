package content_test

import (
	"context"
	"crypto/sha256"
	"log/slog"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/content/internal/pieces"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
)

// passesOn reports whether another node can download a file from the piece server of s.
func (s *station) passesOn(to *zyre.Node, name, text string) bool {
	ctx := s.t.Context()
	host := check.Must(pieces.Listen(ctx, pieces.Config{Listen: "127.0.0.1:0", Curve: to.Curve(), Logger: slog.New(slog.DiscardHandler)}))
	defer host.Close()
	want := filemq.Entry{Path: name, Size: int64(len(text)), SHA256: sha256.Sum256([]byte(text))}
	part := check.Must(memstore.New(memstore.Options{}).Create(ctx, want))
	get := host.Get(pieces.Job{Name: name, Want: want, Part: part, Progress: func(int64) {}, Commit: func() error {
		_, err := part.Commit(ctx, want)
		return err
	}})
	addr := netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), content.PiecePort(s.Content))
	err := get.Ask(ctx, filemq.Origin{Addr: addr, Key: s.node.Curve().Cert.PublicKey()})
	if err != nil && strings.Contains(err.Error(), "does not have the file") {
		return false
	}
	if err == nil {
		err = get.Run(ctx)
	}
	if err != nil {
		s.t.Error(err)
	}
	return true
}

func (s *station) awaitPeer(other *zyre.Node) (p zyre.Peer) {
	s.must(s.node.WaitFor(s.t.Context(), func() (isHere bool) {
		p, isHere = s.node.Peer(other.ID())
		return isHere
	}))
	return p
}

func TestAReceiverPassesOnOnlyAnnouncedFiles(t *testing.T) {
	t.Parallel()
	take := func(ctx context.Context, from, to *station) error {
		return to.Take(ctx, from.node.ID(), check.Must(from.Offer(ctx, "plan")))
	}
	fetchAll := func(ctx context.Context, from, to *station) error {
		return hooks.Of(to.Content).Fetch(ctx, from.node.ID(), hooks.Of(from.Content).Port())
	}
	large := strings.Repeat("x", 4<<20)
	for name, tt := range map[string]struct {
		text string
		send func(ctx context.Context, from, to *station) error // nil if the file is announced
	}{
		"announced":     {large, nil},
		"a small offer": {"secret", take},
		"a large offer": {large, take},
		"all files":     {large, fetchAll},
	} {
		t.Run(name, func(t *testing.T) {
			m, r := newRoster(t, "owner publish plan")
			isAnnounced := tt.send == nil
			owner := m.member(r.Config(meshtest.Owner), content.Options{Unlisted: !isAnnounced})
			var gated content.Options
			hooks.Of(&gated).HasGate = true // The gate runs just before the download ends.
			gw := m.member(r.Config("gw"), gated)
			other := m.start(r.Config("s1"))
			var isServedEarly atomic.Bool
			hooks.Of(gw.Content).Inbox.SetGate(hooks.Gate{Admit: func(context.Context, *hooks.Arrival) error {
				if gw.passesOn(other, "plan", tt.text) {
					isServedEarly.Store(true)
				}
				return nil
			}, Outcome: func(hooks.File) (isInstalled, hasFailed bool) { return false, false }})
			gw.awaitPeer(owner.node)
			owner.must(owner.Publish(file(t, tt.text), "plan"))
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			var sending sync.WaitGroup
			if !isAnnounced {
				sending.Go(func() { _ = tt.send(ctx, owner, gw) }) // The event confirms it.
			}
			gw.until(content.Delivered, "plan")
			if got := isServedEarly.Load(); got != isAnnounced {
				t.Errorf("served during the download: %v", got)
			}
			if got := gw.passesOn(other, "plan", tt.text); got != isAnnounced {
				t.Errorf("served after the download: %v", got)
			}

			cancel()
			sending.Wait()
			gw.close()
			if m.attach(gw.node, content.Options{Inbox: gw.inbox}).passesOn(other, "plan", tt.text) {
				t.Error("served after a restart")
			}
		})
	}
}

func TestAPrivateVersionOfAnAnnouncedFileIsNotPassedOn(t *testing.T) {
	m, r := newRoster(t, "")
	owner := m.member(r.Config(meshtest.Owner), content.Options{})
	gw := m.member(r.Config("gw"), content.Options{Overwrite: true})
	owner.must(owner.Publish(file(t, strings.Repeat("x", 4<<20)), "plan"))
	gw.until(content.Delivered, "plan")
	owner.close()
	check.NoError(t, m.member(r.Config("s1"), content.Options{Unlisted: true}).offerTo(gw, "plan"))
	gw.has("plan", "x")
	if gw.passesOn(owner.node, "plan", "x") {
		t.Error("another member can download it")
	}
}

func TestPartialFilesAreListedOnlyToTheirPossiblePublishers(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	owner := m.member(r.Config(meshtest.Owner), content.Options{})
	inboxOf := func(member string) filemq.Store {
		return content.InboxOf(owner.Content, owner.awaitPeer(m.start(r.Config(member))))
	}
	gw := inboxOf("gw")
	leavePartial(t, gw, "firmware/a")
	if got := check.Must(gw.Partials(t.Context())); len(got) != 1 {
		t.Errorf("the publisher sees %v", got)
	}
	if got := check.Must(inboxOf("s1").Partials(t.Context())); len(got) != 0 {
		t.Errorf("a member without the permission sees %v", got)
	}
}

func TestAPartialAttachmentIsListedOnlyInItsRoom(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	var opt content.Options
	hooks.Of(&opt).AcceptAttachments = true
	owner := m.member(r.Config(meshtest.Owner), opt)
	sender := owner.awaitPeer(m.start(r.Config("s1")))
	leavePartial(t, content.InboxForGroup(owner.Content, sender, "@lab/"), "photo")
	for dir, want := range map[string]int{"@lab/": 1, "@office/": 0, "": 0} {
		if got := check.Must(content.InboxForGroup(owner.Content, sender, dir).Partials(t.Context())); len(got) != want {
			t.Errorf("%q lists %d partial files, want %d", dir, len(got), want)
		}
	}
}

func leavePartial(t *testing.T, inbox filemq.Store, name string) {
	part := check.Must(inbox.Create(t.Context(), filemq.Entry{Path: name, Size: 4 << 20, SHA256: filemq.SHA256{1}}))
	check.Must(part.WriteAt(make([]byte, 1<<20), 0))
	check.NoError(t, part.Close())
}
