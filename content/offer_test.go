package content_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestOfferReachesOnePeer(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{Unlisted: true})
	bob, carol := m.attach(m.node("bob"), content.Options{}), m.attach(m.node("carol"), content.Options{})
	for _, s := range []*station{bob, carol} {
		s.must(s.node.WaitFor(t.Context(), func() bool { _, ok := s.node.Peer(alice.node.ID()); return ok }))
	}
	for name, text := range map[string]string{"plan": "north", "films/large": strings.Repeat("holiday ", 1<<20)} {
		alice.must(alice.Publish(file(t, text), name))
		offer, err := alice.Offer(t.Context(), name)
		alice.must(err)
		for range 2 { // the second time, the file is there
			bob.must(bob.Take(t.Context(), alice.node.ID(), offer))
			bob.has(name, text)
		}
		carol.lacks(name)
	}
}

// Offers are not negotiated, so "modes" must keep its format, and unknown fields must do no harm.
func TestAnOfferIsExtendedOnlyByNewFields(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{Unlisted: true})
	bob := m.attach(m.node("bob"), content.Options{})
	check.Eventually(t, "alice is connected", func() bool { _, ok := bob.node.Peer(alice.node.ID()); return ok })
	path := file(t, "north")
	hosttest.Chmod(t, path, 0o640)
	check.NoError(t, alice.Publish(path, "plan"))
	var fields map[string]any
	check.NoError(t, json.Unmarshal(check.Must(alice.Offer(t.Context(), "plan")), &fields))
	if disk.HasModes {
		group := disk.AccessOf(check.Must(os.Stat(path))).Group
		check.Equal(t, "modes", fmt.Sprint(fields["modes"]), "640")
		check.Equal(t, "group_modes", fmt.Sprint(fields["group_modes"]), fmt.Sprint("640:", group))
	}
	fields["later"] = []int{1}
	check.NoError(t, bob.Take(t.Context(), alice.node.ID(), check.Must(json.Marshal(fields))))
	bob.has("plan", "north")
}

func TestTakeRefuses(t *testing.T) {
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{Unlisted: true})
	alice.must(alice.Publish(file(t, "north"), "plan"))
	offer, err := alice.Offer(t.Context(), "plan")
	alice.must(err)
	text := string(offer)
	var refuses atomic.Bool
	bob := m.attach(m.node("bob"), content.Options{Accept: func(zyre.Peer) bool { return !refuses.Load() }})
	bob.must(bob.node.WaitFor(t.Context(), func() bool { _, ok := bob.node.Peer(alice.node.ID()); return ok }))
	for _, bad := range []string{
		"", "{}", "null", strings.Replace(text, "plan", "../plan", 1), strings.Replace(text, "plan", "@crew/plan", 1), strings.Replace(text, `"size":5`, `"size":-5`, 1),
		strings.Replace(text, `"size":5`, `"size":9e18`, 1),
	} {
		if err := bob.Take(t.Context(), alice.node.ID(), []byte(bad)); !errors.Is(err, content.ErrNotTaken) {
			t.Errorf("%s: %v", bad, err)
		}
	}
	refuses.Store(true)
	if err := bob.Take(t.Context(), alice.node.ID(), offer); !errors.Is(err, content.ErrNotTaken) {
		t.Errorf("a peer that is not accepted: %v", err)
	}
	refuses.Store(false)
	if err := bob.Take(t.Context(), zyre.ID{1}, offer); !errors.Is(err, zyre.ErrUnknownPeer) {
		t.Errorf("a peer that is not there: %v", err)
	}
}

// Take returns if the peer leaves before its file has arrived.
func TestTakeReturnsWhenThePeerLeaves(t *testing.T) {
	t.Parallel()
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{Unlisted: true})
	alice.must(alice.Publish(file(t, "north"), "plan"))
	offer, err := alice.Offer(t.Context(), "plan")
	alice.must(err)
	bob := m.attach(m.node("bob"), content.Options{})
	bob.must(bob.node.WaitFor(t.Context(), func() bool { _, ok := bob.node.Peer(alice.node.ID()); return ok }))
	alice.must(alice.Content.Close(t.Context())) // the server stops, but the node stays connected
	took := make(chan error, 1)
	go func() { took <- bob.Take(t.Context(), alice.node.ID(), offer) }()
	alice.must(alice.node.Close(context.Background()))
	if err := <-took; !errors.Is(err, zyre.ErrUnknownPeer) {
		t.Errorf("%v", err)
	}
}

func TestTakeFailsIfAnotherFileUsesTheSpace(t *testing.T) {
	m := &mesh{t: t}
	alice := m.attach(m.node("alice"), content.Options{Unlisted: true})
	offers := map[string][]byte{}
	for _, name := range []string{"slow", "fast"} {
		alice.must(alice.Publish(file(t, name), name))
		offer, err := alice.Offer(t.Context(), name)
		alice.must(err)
		offers[name] = offer
	}
	var bob *station
	var asked atomic.Int32
	ask := func(ctx context.Context, ev content.Event) bool {
		if ev.File.Path == "slow" && asked.Add(1) == 2 { // Take has found room, and the file arrives
			if err := bob.Take(ctx, alice.node.ID(), offers["fast"]); err != nil {
				t.Error(err)
			}
		}
		return true
	}
	bob = m.attach(m.node("bob"), content.Options{Room: dirstore.Room{Folder: 6}, Ask: ask})
	bob.must(bob.node.WaitFor(t.Context(), func() bool { _, ok := bob.node.Peer(alice.node.ID()); return ok }))
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	err := bob.Take(ctx, alice.node.ID(), offers["slow"])
	if !errors.Is(err, content.ErrNotTaken) || !strings.Contains(err.Error(), "no room") {
		t.Errorf("got %v", err)
	}
}
