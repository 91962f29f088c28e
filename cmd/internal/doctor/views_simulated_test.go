package doctor

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A scene is a mesh of ann, bob and the doctor, and what the doctor must find there.
type scene struct {
	cut   []string      // two hosts that cannot reach each other
	heals time.Duration // if positive, the outage ends this long after the doctor's start
	delay time.Duration // between the doctor and the others
	code  string
}

func TestDoctorComparesViews(t *testing.T) {
	for name, s := range map[string]scene{
		"healthy": {},
		"far":     {delay: 500 * time.Millisecond},
		"unseen":  {cut: []string{"doctor", "bob"}, code: "unseen-node"},
		"apart":   {cut: []string{"ann", "bob"}, code: "peers-apart"},
		"passing": {cut: []string{"ann", "bob"}, heals: 4 * time.Second},
	} {
		t.Run(name, func(t *testing.T) { zyretest.Simulate(t, 1, s.play) })
	}
}

func (s scene) play(t *testing.T, lan *zyretest.LAN) {
	const doctorStarts = time.Minute
	hosts := map[string]*zyretest.Host{}
	checked := make(chan bool, 1)
	hosts["doctor"] = lan.Host("doctor", func(ctx context.Context, _ string) error {
		time.Sleep(doctorStarts)
		node, err := zyre.Start(ctx, zyre.Config{Headers: Headers})
		if err != nil {
			return err
		}
		defer node.Close(ctx)
		peerViews := views{}
		r, err := diagnose(ctx, node, console.NewPrinter(io.Discard, false), 4*time.Second, peerViews)
		if err == nil {
			s.check(t, r, peerViews)
			checked <- true
		}
		return err
	})
	for _, name := range []string{"ann", "bob"} {
		hosts[name] = lan.Host(name, application(t, name))
		lan.SetLink(hosts[name], hosts["doctor"], zyretest.Link{Delay: s.delay})
		lan.SetLink(hosts["doctor"], hosts[name], zyretest.Link{Delay: s.delay})
	}
	for i := range s.cut {
		lan.Cut(hosts[s.cut[i]], hosts[s.cut[1-i]])
	}
	time.Sleep(doctorStarts + s.heals)
	if s.heals > 0 {
		lan.Heal()
	}
	time.Sleep(time.Minute)
	if len(checked) == 0 {
		t.Error("the doctor has not finished")
	}
}

func (s scene) check(t *testing.T, r *zyre.Report, peerViews views) {
	if s.code == "" {
		if len(r.Findings) > 0 || len(peerViews) != 2 {
			t.Errorf("%d views, findings %+v", len(peerViews), r.Findings)
		}
		return
	}
	f, _ := finding(r, s.code)
	if len(r.Findings) != 1 || !strings.Contains(f.Text, "ann") || !strings.Contains(f.Text, "bob") {
		t.Errorf("findings %+v, want %s", r.Findings, s.code)
	}
}

// application returns a program that must see nothing of the views.
func application(t *testing.T, name string) zyretest.Program {
	return func(ctx context.Context, _ string) error {
		time.Sleep(time.Second) // the links are set first
		node, err := zyre.Start(ctx, zyre.Config{Name: name})
		if err != nil {
			return err
		}
		for ev, err := range node.Events(ctx) {
			if err == nil && (ev.Kind == zyre.Whisper || ev.Lost > 0) {
				t.Errorf("%s sees %+v", name, ev)
			}
		}
		return node.Close(ctx)
	}
}
