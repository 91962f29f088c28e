package doctor

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A leafScene has a gateway, more leaves than the report lists, and the doctor.
type leafScene struct {
	isLeaf bool   // the doctor is a leaf
	cutOff string // a host that cannot reach the gateway
	prints []string
}

func TestDoctorAmongLeaves(t *testing.T) {
	long.ParallelIfQuick(t)
	for name, s := range map[string]leafScene{
		"healthy":   {prints: []string{"Nothing is wrong", "Not listed: 21 connected leaves"}},
		"as a leaf": {isLeaf: true, prints: []string{"Nothing is wrong", "1 peer met"}},
		"alone":     {isLeaf: true, cutOff: "doctor", prints: []string{"This node is a leaf"}},
		"apart":     {cutOff: "leaf7", prints: []string{"do not see each other", "leaf7"}},
	} {
		t.Run(name, func(t *testing.T) { zyretest.Simulate(t, 1, s.play) })
	}
}

func (s leafScene) play(t *testing.T, lan *zyretest.LAN) {
	configs := []zyre.Config{{Name: "gateway"}, {Name: "doctor", Leaf: s.isLeaf, Headers: Headers}}
	for i := range maxListedLeaves + 1 {
		configs = append(configs, zyre.Config{Name: fmt.Sprint("leaf", i), Leaf: true})
	}
	reports := make(chan *zyre.Report, 1)
	hosts := map[string]*zyretest.Host{}
	for _, cfg := range configs {
		hosts[cfg.Name] = lan.Host(cfg.Name, func(ctx context.Context, _ string) error {
			time.Sleep(time.Second) // the cut is set first
			node, err := zyre.Start(ctx, cfg)
			if err != nil {
				return err
			}
			defer node.Close(ctx)
			if cfg.Name != "doctor" {
				<-ctx.Done()
				return nil
			}
			r, err := diagnose(ctx, node, console.NewPrinter(io.Discard, false), 4*time.Second, views{})
			reports <- r
			return err
		})
	}
	if s.cutOff != "" {
		lan.Cut(hosts["gateway"], hosts[s.cutOff])
	}
	var text strings.Builder
	out := console.NewPrinter(&text, false)
	if err := writeReport(out, <-reports, console.Palette{}); err != nil || out.Flush() != nil {
		t.Fatal(err)
	}
	for _, want := range s.prints {
		if !strings.Contains(text.String(), want) {
			t.Errorf("no %q in\n%s", want, &text)
		}
	}
}
