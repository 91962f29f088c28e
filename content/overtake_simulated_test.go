package content_test

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A device is a host that records the sizes of its deliveries.
type device struct {
	simulatedHost
	mu    sync.Mutex
	sizes []int // guarded by mu
}

func (d *device) note(ev content.Event) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if ev.Kind == content.Delivered {
		d.sizes = append(d.sizes, int(ev.File.Size))
	}
}

func (d *device) deliveriesOf(data []byte) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(slices.DeleteFunc(slices.Clone(d.sizes), func(size int) bool { return size != len(data) }))
}

// startDevice starts a node that receives, or one that only publishes.
func startDevice(lan *zyretest.LAN, host, name string, receives bool) *device {
	d := new(device)
	d.Host = lan.Host(host, func(ctx context.Context, dir string) error {
		node, err := zyre.Start(ctx, zyre.Config{Name: name, Discard: true})
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		opt := content.Options{Notify: d.note, Quiet: -1}
		if receives {
			d.inbox = dir
			opt.Inbox = dir
		}
		d.files, err = content.Attach(node, opt)
		if err != nil {
			return err
		}
		<-ctx.Done()
		return d.files.Close(ctx)
	})
	time.Sleep(2 * time.Second)
	return d
}

// abortedRollOut leaves slow with the first version, while it gets the second one from fast.
func abortedRollOut(t *testing.T, lan *zyretest.LAN, first, second []byte, abort func(*zyretest.Host)) (slow *device) {
	t.Helper()
	fast := startDevice(lan, "fast", "fast", true)
	slow = startDevice(lan, "slow", "slow", true)
	gw := startDevice(lan, "gw", "gw", false)
	if first != nil {
		update(t, &gw.simulatedHost, first, &fast.simulatedHost, &slow.simulatedHost)
	}
	for _, from := range []*device{gw, fast} {
		lan.SetLink(from.Host, slow.Host, zyretest.Link{Rate: len(second) / 30})
	}
	lan.SetLink(gw.Host, fast.Host, zyretest.Link{Rate: len(second)})
	update(t, &gw.simulatedHost, second, &fast.simulatedHost)
	abort(gw.Host)
	return slow
}

func wantNoPart(t *testing.T, inbox string) {
	t.Helper()
	if parts, err := os.ReadDir(filepath.Join(inbox, ".filemq", "part")); err != nil || len(parts) > 0 {
		t.Errorf("parts are left: %v, %v", parts, err)
	}
}

func TestLaterPublicationCancelsAnAbortedOne(t *testing.T) {
	first, second := noise(1, 200_000), noise(2, 900_000)
	for name, c := range map[string]struct {
		first, next []byte
		publisher   string
	}{
		"rollback":          {first, first, "other"},
		"rollback, same gw": {first, first, "gw"},
		"small rollback":    {first[:100], first[:100], "other"},
		"hotfix":            {first, withInsertion(first, 5), "other"},
		"small hotfix":      {first, first[:100], "other"},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "rollback" && name != "small hotfix" {
				long.Only(t)
			}
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				slow := abortedRollOut(t, lan, c.first, second, (*zyretest.Host).Kill)
				next := startDevice(lan, "next", c.publisher, false)
				if took := update(t, &next.simulatedHost, c.next, &slow.simulatedHost); took > 2*time.Second {
					t.Errorf("the later version took %v", took)
				}
				time.Sleep(3 * time.Second)
				next.Stop()
				time.Sleep(time.Minute)
				got, err := os.ReadFile(filepath.Join(slow.inbox, "f"))
				if err != nil || !bytes.Equal(got, c.next) || slow.deliveriesOf(second) > 0 {
					t.Errorf("the aborted version has arrived: %v", err)
				}
				wantNoPart(t, slow.inbox)
			})
		})
	}
}

func TestRetractionCancelsAnAbortedPublication(t *testing.T) {
	for name, first := range map[string][]byte{"update": noise(1, 1000), "first version": nil} {
		t.Run(name, func(t *testing.T) {
			if first == nil {
				long.Only(t)
			}
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				slow := abortedRollOut(t, lan, first, noise(2, 4<<20), (*zyretest.Host).Kill)
				next := startDevice(lan, "next", "other", false)
				update(t, &next.simulatedHost, []byte("x"))
				if err := next.files.Retract("f"); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Minute)
				if _, err := os.Stat(filepath.Join(slow.inbox, "f")); err == nil || slow.deliveriesOf(noise(2, 4<<20)) > 0 {
					t.Error("the retracted file has arrived")
				}
				wantNoPart(t, slow.inbox)
			})
		})
	}
}

// The receiver considers the first publisher connected until it expires.
func TestRollbackWinsAfterAPublisherLosesPower(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		first := noise(1, 200_000)
		slow := abortedRollOut(t, lan, first, noise(2, 900_000), (*zyretest.Host).PowerOff)
		v1 := hooks.Receipt{}
		for _, v1 = range hooks.Of(slow.files).Inbox.Receipts() {
			if hooks.Of(slow.files).Inbox.CheckLatest(v1.File) == nil {
				t.Error("the first version counts as the latest while the second one arrives")
			}
		}
		next := startDevice(lan, "next", "other", false)
		update(t, &next.simulatedHost, first)
		time.Sleep(2 * time.Minute)
		awaitVersion(t, first, &slow.simulatedHost)
		if err := hooks.Of(slow.files).Inbox.CheckLatest(v1.File); err != nil {
			t.Error(err)
		}
	})
}

func TestAnotherPublisherResumesAFile(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		bob := startDevice(lan, "bob", "bob", true)
		gw := startDevice(lan, "gw", "gw", false)
		update(t, &gw.simulatedHost, []byte("old"), &bob.simulatedHost)
		lan.SetLink(gw.Host, bob.Host, zyretest.Link{Rate: 100_000})
		data := noise(1, 900_000)
		update(t, &gw.simulatedHost, data)
		time.Sleep(4 * time.Second)
		gw.Kill()
		next := startDevice(lan, "next", "other", false)
		update(t, &next.simulatedHost, data, &bob.simulatedHost)
		time.Sleep(3 * time.Second)
		st := next.files.Stats()
		if bob.deliveriesOf(data) != 1 || st.SharedBytes != 0 || st.SentBytes > 700_000 {
			t.Errorf("%d deliveries: %+v", bob.deliveriesOf(data), st)
		}
	})
}

func TestAnOldVersionWithAnotherTimeOrInodeIsReused(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		bob := startDevice(lan, "bob", "bob", true)
		gw := startDevice(lan, "gw", "gw", false)
		data := noise(1, 300_000)
		update(t, &gw.simulatedHost, data, &bob.simulatedHost)
		path := filepath.Join(bob.inbox, "f")
		for name, change := range map[string]func() error{
			"touched": func() error { return os.Chtimes(path, time.Time{}, time.Unix(1e9, 0)) },
			"restored": func() error {
				bob.Stop()
				defer bob.Start()
				if err := os.WriteFile(path+"~", data, 0o666); err != nil {
					return err
				}
				return os.Rename(path+"~", path)
			},
		} {
			time.Sleep(time.Second)
			before := gw.files.Stats().SentBytes
			if err := change(); err != nil {
				t.Fatal(err)
			}
			data = withInsertion(data, 5)
			update(t, &gw.simulatedHost, data, &bob.simulatedHost)
			if sent := gw.files.Stats().SentBytes - before; sent > 12_000 {
				t.Errorf("%s: %d bytes were sent", name, sent)
			}
		}
	})
}
