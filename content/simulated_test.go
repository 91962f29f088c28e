package content_test

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A simulatedHost publishes and receives files.
type simulatedHost struct {
	*zyretest.Host
	files *content.Content
	inbox string
}

// simulatedHosts starts hosts and lets them connect. Then all links get the given quality. A host is a
// leaf if its name begins with "leaf".
func simulatedHosts(lan *zyretest.LAN, quality zyretest.Link, names ...string) []*simulatedHost {
	var hosts []*simulatedHost
	for _, name := range names {
		h := new(simulatedHost)
		h.Host = lan.Host(name, func(ctx context.Context, dir string) error {
			node, err := zyre.Start(ctx, zyre.Config{Name: name, Discard: true, Leaf: strings.HasPrefix(name, "leaf")})
			if err != nil {
				return err
			}
			defer node.Close(ctx)
			h.inbox = dir
			h.files, err = content.Attach(node, content.Options{Inbox: dir})
			if err != nil {
				return err
			}
			<-ctx.Done()
			return h.files.Close(ctx)
		})
		hosts = append(hosts, h)
	}
	time.Sleep(2 * time.Second)
	for i, a := range hosts {
		for _, b := range hosts[:i] {
			lan.SetLink(a.Host, b.Host, quality)
			lan.SetLink(b.Host, a.Host, quality)
		}
	}
	return hosts
}

// distribute publishes a file at the first host. The others must have it when the publisher
// reports completion, and within the limit. It returns how many copies were sent for each
// receiver.
func distribute(t *testing.T, hosts []*simulatedHost, size int, limit time.Duration) float64 {
	t.Helper()
	publisher, receivers := hosts[0].files, hosts[1:]
	if err := publisher.PublishReader(bytes.NewReader(noise(1, size)), "f"); err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	for st := publisher.Stats(); int(st.Sent) < len(receivers) || st.Behind > 0; st = publisher.Stats() {
		if time.Since(began) > limit {
			t.Fatalf("after %v: %+v", limit, st)
		}
		time.Sleep(250 * time.Millisecond)
	}
	sent := publisher.Stats().SentBytes
	for _, h := range receivers {
		if _, err := os.Stat(filepath.Join(h.inbox, "f")); err != nil {
			t.Errorf("no receiver is behind, but: %v", err)
		}
		sent += h.files.Stats().PassedBytes
	}
	copies := float64(sent) / float64(size*len(receivers))
	t.Logf("%.2f copies in %v", copies, time.Since(began))
	return copies
}

func TestFilesCrossSlowLinksOnce(t *testing.T) {
	narrow := zyretest.Link{Rate: 8000}
	far := zyretest.Link{Delay: 500 * time.Millisecond}
	names := []string{"ann", "bob", "cat", "dan"}
	for _, c := range []struct {
		name        string
		link        zyretest.Link
		size, hosts int
		limit       time.Duration
	}{
		{"small/64kbit", narrow, 60_000, 2, 15 * time.Second},
		{"medium/64kbit", narrow, 2 << 20, 2, 5 * time.Minute},
		{"large/64kbit", narrow, 4 << 20, 4, 20 * time.Minute},
		{"small/rtt1s", far, 60_000, 2, 15 * time.Second},
		{"medium/rtt1s", far, 2 << 20, 2, 20 * time.Second},
		{"large/rtt1s/alone", far, 8 << 20, 2, 32 * time.Second},
		{"large/rtt1s", far, 4 << 20, 4, time.Minute},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.size > 2<<20 && c.name != "large/rtt1s" {
				long.Only(t)
			}
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				hosts := simulatedHosts(lan, c.link, names[:c.hosts]...)
				if copies := distribute(t, hosts, c.size, c.limit); copies > 1.2 {
					t.Errorf("%.2f copies were sent for each receiver", copies)
				}
			})
		})
	}
}

// One piece would take more than two minutes between the receivers.
func TestSlowHoldersAreBypassed(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := simulatedHosts(lan, zyretest.Link{Rate: 2_500_000}, "ann", "bob", "cat")
		lan.SetLink(hosts[1].Host, hosts[2].Host, zyretest.Link{Rate: 2000})
		lan.SetLink(hosts[2].Host, hosts[1].Host, zyretest.Link{Rate: 2000})
		distribute(t, hosts, 5<<20, 15*time.Second)
	})
}

func TestLeavesPassNoPiecesOn(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := simulatedHosts(lan, zyretest.Link{}, "ann", "leaf1", "leaf2", "leaf3", "gateway")
		time.Sleep(3 * time.Second) // until the leaves have heard a beacon
		distribute(t, hosts, 4<<20, time.Second)
		for _, leaf := range hosts[1:4] {
			if passed := leaf.files.Stats().PassedBytes; passed > 0 {
				t.Errorf("%v has passed on %d bytes", leaf, passed)
			}
		}
	})
}
