//go:build long

package farm

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestEachCallerHasItsOwnTree(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "with", 2, true)
		addWorker(lan, "without", 2, false)
		ours, hers := snapshot(t, "ours"), snapshot(t, "hers")
		hers.Dir = ours.Dir // Two runs from one folder, with an edit between them.
		first := start(t.Context(), caller, Config{Tree: ours}, 10, "cat f")
		second := start(t.Context(), meshtest.AddHost(lan, "other"), Config{Tree: hers}, 10, "cat f")
		first.want(t, "", map[string]int{"ok: ours": 10})
		second.want(t, "", map[string]int{"ok: hers": 10})
		again := start(t.Context(), caller, Config{Tree: ours}, 1, "cat f")
		again.want(t, "", map[string]int{"ok: ours": 1})
		if first.countNotices("sending 1 file") != 1 || first.countNotices("without --workspace") != 1 || again.countNotices("sending") != 0 {
			t.Errorf("notices: %q, then %q", first.notices, again.notices)
		}
	})
}

func TestARestartedWorkerGetsTheTreeAgain(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		w := addWorker(lan, "w", 2, true)
		r := start(t.Context(), caller, Config{Tree: snapshot(t, "ours"), Idempotent: true}, 20, "cat f")
		time.Sleep(4500 * time.Millisecond)
		w.Kill()
		w.Start()
		r.want(t, "", map[string]int{"ok: ours": 20})
	})
}

func TestATreeCrossesASlowLink(t *testing.T) {
	long.ParallelIfQuick(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		w := addWorker(lan, "w", 1, true)
		link := zyretest.Link{Rate: 8000, Delay: 500 * time.Millisecond}
		lan.SetLink(caller.Host, w, link)
		lan.SetLink(w, caller.Host, link)
		time.Sleep(20 * time.Second)
		noise := make([]byte, 500_000)
		rand.NewChaCha8([32]byte{}).Read(noise[:])
		head := strings.Repeat("x", 100)
		r := start(t.Context(), caller, Config{Tree: snapshot(t, head+string(noise))}, 2, "cat f")
		r.want(t, "", map[string]int{"ok: " + head: 2})
		r.wantWithin(t, 90*time.Second)
	})
}

func TestAWorkspaceIsBounded(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "w", 1, true)
		large := snapshot(t, strings.Repeat("x", spaceLimit+1))
		start(t.Context(), caller, Config{Tree: large}, 1, "cat f").want(t, "raise --workspace-size", nil)
		start(t.Context(), caller, Config{Tree: snapshot(t, "x")}, 1, "grow").want(t, "", map[string]int{
			"failed: the run has grown to 2.0 MiB in a workspace of 1.0 MiB: raise --workspace-size on the worker": 1,
		})

		first := start(t.Context(), caller, Config{Tree: snapshot(t, strings.Repeat("1", spaceLimit*2/3))}, 1, "sleep 10s")
		time.Sleep(time.Second)
		second := start(t.Context(), caller, Config{Tree: snapshot(t, strings.Repeat("2", spaceLimit*2/3))}, 1, "sleep 10s")
		first.want(t, "", map[string]int{slept: 1})
		second.want(t, "", map[string]int{slept: 1})
		if second.countNotices("its workspace may be full") != 1 {
			t.Errorf("notices: %q", second.notices)
		}
	})
}
