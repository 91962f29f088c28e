package doctor

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// An obstacleScene has the hosts doctor, bob and wired.
type obstacleScene struct {
	relay, noReverse  bool
	isolated, blocked []string
	codes             string // of all findings, with their severities
	prints            []string
}

func TestDoctorNamesTheObstacle(t *testing.T) {
	long.ParallelIfQuick(t)
	clients := []string{"doctor", "bob"}
	for name, s := range map[string]obstacleScene{
		"healthy with a relay": {relay: true, prints: []string{"Nothing is wrong", "direct"}},
		"firewall there":       {blocked: []string{"bob"}, codes: "remark tcp-blocked", prints: []string{"reverse", "\n    ufw: "}},
		"firewall here": {blocked: []string{"doctor"}, codes: "remark hello-unanswered, remark hello-unanswered",
			prints: []string{"firewall on this host", "41000:41010/tcp"}},
		"no reverse": {blocked: []string{"doctor"}, noReverse: true, codes: "problem hello-unanswered, problem hello-unanswered",
			prints: []string{"--no-reverse"}},
		"two firewalls":     {blocked: clients, relay: true, prints: []string{"relay:wired"}, codes: "remark hello-unanswered, remark tcp-blocked"},
		"isolated":          {isolated: clients, codes: "warning unseen-node", prints: []string{"isolates its clients", "--relay"}},
		"isolated, relayed": {isolated: clients, relay: true, codes: "remark client-isolation", prints: []string{"the relay wired", "relay:wired"}},
	} {
		t.Run(name, func(t *testing.T) { zyretest.Simulate(t, 1, s.play) })
	}
}

func (s obstacleScene) play(t *testing.T, lan *zyretest.LAN) {
	reports := make(chan *zyre.Report, 1)
	for _, name := range []string{"doctor", "bob", "wired"} {
		cfg := zyre.Config{Name: name, NoReverse: s.noReverse, Relay: s.relay && name == "wired", Discard: name != "doctor"}
		start := time.Second // the obstacles are set first
		if name == "doctor" {
			cfg.Headers = Headers
			start = 10 * time.Second
		}
		h := lan.Host(name, func(ctx context.Context, _ string) error {
			time.Sleep(start)
			node, err := zyre.Start(ctx, cfg)
			if err != nil {
				return err
			}
			defer node.Close(ctx)
			if name == "doctor" {
				r, err := diagnose(ctx, node, console.NewPrinter(io.Discard, false), 4*time.Second, views{})
				reports <- r
				return err
			}
			<-ctx.Done()
			return nil
		})
		h.Isolate(slices.Contains(s.isolated, name))
		h.BlockIncoming(slices.Contains(s.blocked, name))
	}
	s.check(t, <-reports)
}

func (s obstacleScene) check(t *testing.T, r *zyre.Report) {
	if advice := gapAdvice(r, true, "wired"); strings.Contains(advice, "--relay") == s.relay {
		t.Errorf("relay running: %t, advice: %s", s.relay, advice)
	}
	var codes []string
	for _, f := range r.Findings {
		codes = append(codes, string(f.Severity)+" "+f.Code)
	}
	slices.Sort(codes)
	var text strings.Builder
	out := console.NewPrinter(&text, false)
	if err := writeReport(out, r, console.Palette{}); err != nil || out.Flush() != nil {
		t.Fatal(err)
	}
	if got := strings.Join(codes, ", "); got != s.codes {
		t.Errorf("got %q, want %q\n%s", got, s.codes, &text)
	}
	for _, want := range s.prints {
		if !strings.Contains(text.String(), want) {
			t.Errorf("no %q in\n%s", want, &text)
		}
	}
	if strings.Count(text.String(), "41000:41010/tcp") > 1 {
		t.Errorf("the same advice is printed twice:\n%s", &text)
	}
}

func TestViewRevealsOwnNAT(t *testing.T) {
	self, bob := zyre.ID{1}, zyre.ID{2}
	for seen, want := range map[string]string{"tcp://10.9.0.1:41000": diagnosis.OwnNAT, "tcp://192.168.7.2:41000": diagnosis.Unanswered, "": diagnosis.Unanswered} {
		r := zyre.Report{
			ID:         self,
			Interfaces: []zyre.InterfaceReport{{Addresses: []zyre.AddressReport{{Address: "192.168.7.2/24"}}}},
			Peers:      []zyre.PeerReport{{ID: bob, Path: "reverse"}},
			Findings:   []zyre.Finding{{Code: diagnosis.Unanswered, Severity: zyre.Remark, Peer: bob}},
		}
		views{bob: map[zyre.ID]diagnosis.ViewPeer{self: {Endpoint: seen}}}.detectOwnNAT(&r)
		f := r.Findings[0]
		if f.Code != want || want == diagnosis.OwnNAT && !strings.Contains(f.Advice, "--advertise 10.9.0.1") {
			t.Errorf("seen at %q: got %+v, want %s", seen, f, want)
		}
	}
}
