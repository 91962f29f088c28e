package content_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

const firmwareRules = "gateway publish firmware/*\nsensor publish logs/{name}/*\n"

func newRoster(t *testing.T, rules string) (*mesh, *meshtest.Roster) {
	t.Parallel()
	return &mesh{t: t}, meshtest.NewRoster(t, rules, "gw gateway", "gw2 gateway", "s1 sensor")
}

// member attaches to a node with that configuration.
func (m *mesh) member(cfg zyre.Config, opt content.Options) *station {
	m.t.Helper()
	return m.attach(m.start(cfg), opt)
}

// setRules changes the rules, and waits until a station applies them.
func (s *station) setRules(r *meshtest.Roster, rules string) {
	guard := hooks.Guard(s.node)
	old := guard.Policy()
	changed := make(chan struct{})
	note := sync.OnceFunc(func() { close(changed) })
	defer guard.OnChange(func() {
		if guard.Policy() != old {
			note()
		}
	})()
	r.SetRules(rules)
	<-changed
}

func (s *station) wantRefusal(name, reason string) {
	s.t.Helper()
	if ev := s.until(content.Failed, name); !strings.Contains(ev.Reason, reason) {
		s.t.Errorf("%s has failed because %s, want %s", name, ev.Reason, reason)
	}
}

func TestAReceiverRefusesWhatTheRulesDoNotAllow(t *testing.T) {
	t.Parallel()
	for size, text := range map[string]string{"small": "bad", "in pieces": strings.Repeat("x", 4<<20)} {
		t.Run(size, func(t *testing.T) {
			m, r := newRoster(t, firmwareRules)
			owner := m.member(r.Config(meshtest.Owner), content.Options{})
			s1 := m.member(r.Unchecked("s1"), content.Options{})
			s1.must(s1.Publish(file(t, text), "firmware/a"))
			owner.wantRefusal("firmware/a", `s1 may not publish "firmware/a"`)
			s1.until(content.Failed, "firmware/a")
			s1.must(s1.Publish(file(t, "fine"), "logs/s1/a"))
			owner.until(content.Delivered, "logs/s1/a")
			owner.lacks("firmware")

			r.SetRules("s1 publish firmware/*")
			owner.until(content.Delivered, "firmware/a")
			owner.has("firmware/a", text)
			s1.must(s1.Retract("logs/s1/a"))
			owner.wantRefusal("logs/s1/a", "s1 may not publish")
			owner.has("logs/s1/a", "fine")
		})
	}
}

func TestPublisherChecksTheRules(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	m.member(r.Config("gw"), content.Options{})
	s1 := m.member(r.Config("s1"), content.Options{})
	_, offerErr := s1.Offer(t.Context(), "firmware/a")
	for i, err := range []error{
		s1.Publish(file(t, "x"), "firmware/a"), s1.PublishTo("G", file(t, "x"), "logs/s2/a"),
		s1.PublishReader(strings.NewReader("x"), "a"), s1.Retract("firmware/a"), offerErr,
	} {
		if !errors.Is(err, roster.ErrDenied) {
			t.Errorf("call %d: %v", i, err)
		}
	}
	s1.must(s1.PublishTo("G", file(t, "x"), "logs/s1/a"))
}

func TestRulesAreRecheckedBeforeTheTransfer(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	asked := make(chan struct{})
	answer := make(chan bool)
	owner := m.member(r.Config(meshtest.Owner), content.Options{Ask: func(context.Context, content.Event) bool {
		close(asked)
		return <-answer
	}})
	gw := m.member(r.Unchecked("gw"), content.Options{})
	gw.must(gw.Publish(file(t, "x"), "firmware/a"))
	<-asked
	owner.setRules(r, "s1 publish *")
	answer <- true
	owner.wantRefusal("firmware/a", "gw may not publish")
	owner.lacks("firmware")
}

func TestRulesAreRecheckedBeforeDelivery(t *testing.T) {
	long.Only(t)
	m, r := newRoster(t, firmwareRules)
	owner := m.member(r.Config(meshtest.Owner), content.Options{})
	gw := zyre.Peer{Headers: map[string]string{zre.KeyHeader: r.Config("gw").Security.Cert.PublicKey().String()}}
	is := filemq.Entry{Path: "firmware/a", Size: 1}
	part, err := content.InboxOf(owner.Content, gw).Create(t.Context(), is)
	owner.must(err)
	defer part.Close()
	_, err = part.WriteAt([]byte("x"), 0)
	owner.must(err)
	owner.setRules(r, "s1 publish *")
	if _, err := part.Commit(t.Context(), is); !errors.Is(err, roster.ErrDenied) {
		t.Errorf("Commit: %v", err)
	}
	owner.lacks("firmware/a")
}

func TestAMembersFileStaysUntilItsKeyHasLeftTheRoster(t *testing.T) {
	long.Only(t)
	m, r := newRoster(t, "")
	owner := m.member(r.Config(meshtest.Owner), content.Options{})
	gw := m.member(r.Config("gw"), content.Options{})
	gw.must(gw.Publish(file(t, "first"), "a"))
	owner.until(content.Delivered, "a")
	gw.close()
	gw2 := m.member(r.Config("gw2"), content.Options{})
	gw2.must(gw2.Publish(file(t, "second"), "a"))
	owner.wantRefusal("a", "with --as, or replace it with zyre publish --force")
	owner.has("a", "first")

	check.NoError(t, roster.Remove(r.Dir(meshtest.Owner), "gw"))
	owner.until(content.Delivered, "a")
	owner.has("a", "second")
}

func TestOverwriteLetsAnotherMemberReplaceAndRetract(t *testing.T) {
	m, r := newRoster(t, "gateway publish *")
	owner := m.member(r.Config(meshtest.Owner), content.Options{Overwrite: true})
	owner.must(os.WriteFile(filepath.Join(owner.inbox, "own"), []byte("mine"), 0o666))
	gw := m.member(r.Config("gw"), content.Options{})
	for _, name := range []string{"a", "b"} {
		gw.must(gw.Publish(file(t, "first"), name))
		owner.until(content.Delivered, name)
	}
	gw.close()
	gw2 := m.member(r.Config("gw2"), content.Options{})
	gw2.must(gw2.Retract("b"))
	owner.until(content.Retracted, "b")
	gw2.must(gw2.Publish(file(t, "second"), "a"))
	owner.until(content.Delivered, "a")
	owner.has("a", "second")
	gw2.must(gw2.Publish(file(t, "second"), "own"))
	owner.wantRefusal("own", "did not come from this sender")
	owner.has("own", "mine")
}

// offerTo returns the result of Take for a file that s offers to another station.
func (s *station) offerTo(to *station, name string) error {
	s.t.Helper()
	s.must(s.Publish(file(s.t, "x"), name))
	offer, err := s.Offer(s.t.Context(), name)
	s.must(err)
	to.awaitPeer(s.node)
	return to.Take(s.t.Context(), s.node.ID(), offer)
}

func TestAnOfferObeysTheRules(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	gw := m.member(r.Config("gw"), content.Options{})
	s1 := m.member(r.Unchecked("s1"), content.Options{Unlisted: true})
	if err := s1.offerTo(gw, "firmware/a"); !errors.Is(err, roster.ErrDenied) || !errors.Is(err, content.ErrNotTaken) {
		t.Errorf("Take: %v", err)
	}
	gw.lacks("firmware")
	gw.must(s1.offerTo(gw, "logs/s1/a"))
}

func TestOnlyChatsAcceptAttachmentsWithoutARule(t *testing.T) {
	m, r := newRoster(t, firmwareRules)
	var ofChat content.Options
	hooks.Of(&ofChat).AcceptAttachments = true
	chat := m.member(r.Config("gw"), ofChat)
	other := m.member(r.Config("gw2"), content.Options{})
	chat.must(errors.Join(chat.node.Join("G"), other.node.Join("G")))
	s1 := m.member(r.Config("s1"), content.Options{})
	s1.must(hooks.Of(s1.Content).PublishCopy(t.Context(), "G", file(t, "cat"), "photo"))
	chat.until(content.Delivered, "photo")
	other.wantRefusal("photo", "s1 may not publish")

	owner := m.member(r.Unchecked(meshtest.Owner), content.Options{})
	owner.must(owner.PublishTo("G", file(t, "dog"), "photo"))
	chat.wantRefusal("photo", "did not come from this sender")
	owner.must(owner.Publish(file(t, "x"), "plain"))
	chat.wantRefusal("plain", "owner may not publish")
	chat.has("@G/photo", "cat")
}

func TestFromMatchesKeysInARoster(t *testing.T) {
	m, r := newRoster(t, "")
	cfg := r.Unchecked("s1")
	cfg.Name = "porch"
	cfg.ID = zyre.ID{0xab, 0xcd}
	owner := m.member(r.Config(meshtest.Owner), content.Options{From: []string{"gateway", "porch", "abcd", cfg.ID.String()}})
	s1 := m.member(cfg, content.Options{Unlisted: true})
	if err := s1.offerTo(owner, "a"); !errors.Is(err, content.ErrNotTaken) {
		t.Errorf("Take: %v", err)
	}
	cfg = r.Config("gw")
	cfg.Name = "kitchen"
	gw := m.member(cfg, content.Options{})
	gw.must(gw.Publish(file(t, "x"), "b"))
	if ev := owner.until(content.Delivered, "b"); ev.Name != "kitchen" || ev.Member != "gw" {
		t.Errorf("%+v", ev)
	}
}

func TestFilesAreServedOnlyToTheirReceiver(t *testing.T) {
	m, r := newRoster(t, "")
	wanted := r.Config("gw").Security.Cert.PublicKey()
	refused := make(chan struct{})
	noteRefusal := sync.OnceFunc(func() { close(refused) })
	opt := content.Options{}
	hooks.Of(&opt).ServeOnly = func(key curve.Key) bool {
		if key != wanted {
			noteRefusal()
		}
		return key == wanted
	}
	owner := m.member(r.Config(meshtest.Owner), opt)
	s1 := m.member(r.Config("s1"), content.Options{})
	gw := m.member(r.Config("gw"), content.Options{})
	owner.must(owner.Publish(file(t, "x"), "a"))
	gw.until(content.Delivered, "a")
	<-refused
	s1.lacks("a")
}
