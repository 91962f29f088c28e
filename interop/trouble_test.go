//go:build interop

package interop

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// cut drops all packets that arrive at our host. The returned function ends that.
func cut(t *testing.T) (restore func()) {
	t.Helper()
	nft := func(rules string) {
		t.Helper()
		cmd := exec.Command("nft", "-f", "-")
		cmd.Stdin = strings.NewReader(rules)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("nft: %v: %s", err, out)
		}
	}
	nft("table ip cut { chain in { type filter hook input priority 0; policy accept; iifname " + iface + " drop; }; }")
	return func() { nft("delete table ip cut") }
}

func TestAShortOutageLosesNothing(t *testing.T) {
	us, z := pair(t, zyre.Config{Evasive: 500 * time.Millisecond}, nil)
	ctx := within(t, stepTimeout)
	result := us.tally(z.id, 100)
	z.do("tally", "peer", us.jsID(), "count", 100)
	z.await(ctx, "tallying")

	// TCP retransmits 0.2, 0.6, 1.4, 3 and 6.2 s after the first attempt. The network recovers
	// before the last of these, well before a node would dial again.
	restore := cut(t)
	over := time.Now().Add(5 * time.Second)
	us.flood(ctx, z.id, 100, bulkSize)
	z.do("flood", "peer", us.jsID(), "count", 100, "size", bulkSize)
	us.await(ctx, zyre.Evasive, z.id)
	us.await(ctx, zyre.Silent, z.id)
	z.refuteFor(time.Until(over), "disconnect", "expired")
	restore()
	restoredAt := time.Now()
	us.awaitTally(ctx, result)
	z.awaitTally(ctx)
	t.Logf("all had arrived %v after the cut", time.Since(restoredAt).Round(time.Millisecond))
	us.refute(zyre.Exit, z.id)
}

func TestASuspendedZyreJSIsSilentAndRecovers(t *testing.T) {
	us, z := pair(t, zyre.Config{Evasive: 300 * time.Millisecond}, nil)
	ctx := within(t, stepTimeout)
	if err := z.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	us.await(ctx, zyre.Evasive, z.id)
	us.await(ctx, zyre.Silent, z.id)
	us.whisper(ctx, z.id, []byte("wake up"))
	if err := z.cmd.Process.Signal(syscall.SIGCONT); err != nil {
		t.Fatal(err)
	}
	z.await(ctx, "whisper", sees(us), hears([]byte("wake up")))
	z.do("whisper", "peer", us.jsID(), "content", []byte("awake"))
	us.await(ctx, zyre.Whisper, z.id, saying([]byte("awake")))
	if p, ok := us.Peer(z.id); !ok || p.State != zyre.Ready {
		t.Errorf("its state is %v", p.State)
	}
	us.refute(zyre.Exit, z.id)
}

func TestAStalledPeerIsDroppedWithoutAffectingOthers(t *testing.T) {
	stuck, other := loadZyreJS(t, there).start(nil), loadZyreJS(t, there).start(nil)
	us := startOurs(t, zyre.Config{SlowPeer: time.Second})
	ctx := within(t, stepTimeout)
	met(ctx, us, stuck)
	met(ctx, us, other)
	if err := stuck.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	sent, ended := 0, error(nil)
	flooded := make(chan struct{})
	go func() {
		defer close(flooded)
		block := pattern(1 << 20)
		for ; ended == nil; sent++ {
			ended = us.Whisper(ctx, stuck.id, block)
		}
	}()
	var took []time.Duration
	for i := 0; ; i++ { // meanwhile, the other peer must get its messages
		text := fmt.Appendf(nil, "message %d", i)
		began := time.Now()
		us.whisper(ctx, other.id, text)
		_, at := other.awaitAt(ctx, "whisper", hears(text))
		took = append(took, at.Sub(began))
		select {
		case <-flooded:
		default:
			continue
		}
		break
	}
	if slices.Sort(took); took[len(took)/2] > time.Second {
		t.Errorf("half of %d messages to the other one took more than %v", len(took), took[len(took)/2])
	}
	ev, _ := us.await(ctx, zyre.Exit, stuck.id)
	t.Logf("EXIT, reason %s, %d of %d messages may be lost, whisper: %v", ev.Reason, ev.Lost, sent, ended)
	if ev.Reason != zyre.ReasonOverflow || ev.Lost == 0 {
		t.Errorf("EXIT with reason %q and %d messages lost", ev.Reason, ev.Lost)
	}
	if !errors.Is(ended, zyre.ErrUnknownPeer) && !errors.Is(ended, zyre.ErrSlowPeer) || errors.Is(ended, context.DeadlineExceeded) {
		t.Errorf("whisper to it ended with %v", ended)
	}
	us.refute(zyre.Exit, other.id)
}
