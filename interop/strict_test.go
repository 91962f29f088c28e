//go:build interop

package interop

import (
	"context"
	"maps"
	"testing"

	"github.com/google/uuid"

	"github.com/zyremesh/go-zyre/zyre"
)

// The C implementation aborts on a wrong status, and disconnects on a wrong sequence number. libzmq/audit.py
// checks both in every message.

// audited starts a node of ours and a fake peer that audits every message it receives, and waits until they
// have connected.
func audited(t *testing.T, id zyre.ID) (*ours, *fake) {
	t.Helper()
	f, us := startFake(t, id), startOurs(t, zyre.Config{Groups: []string{"A", "B"}})
	f.do("audit", "socket", "inbox")
	f.connect(us.Endpoints()[0])
	f.send(helloID, f.hello(0))
	us.await(within(t, stepTimeout), zyre.Enter, id)
	return us, f
}

// awaitReport waits for count messages of a kind. It fails the test if any message so far was
// wrong.
func (f *fake) awaitReport(ctx context.Context, kind byte, count int) programEvent {
	f.t.Helper()
	f.do("report", "socket", "inbox", "kind", kind, "count", count)
	r := f.await(ctx, "report")
	if len(r.Wrong) > 0 {
		f.t.Fatalf("the audit found: %q", r.Wrong)
	}
	return r
}

func TestStatusIsExactOverThreeHundredJoinsAndLeaves(t *testing.T) {
	us, f := audited(t, plainID)
	for range manyToggles {
		for range 2 { // the second call changes nothing and sends nothing
			if err := us.Join("BUSY"); err != nil {
				t.Fatal(err)
			}
		}
		for range 2 {
			if err := us.Leave("BUSY"); err != nil {
				t.Fatal(err)
			}
		}
	}
	r := f.awaitReport(within(t, stepTimeout), leave, manyToggles)
	if want := map[string]int{"1": 1, "4": manyToggles, "5": manyToggles, "6": 1}; !maps.Equal(r.Counts, want) {
		t.Errorf("messages by kind: %v, not %v", r.Counts, want)
	}
	if want := (2 + 2*manyToggles) % 256; r.Status != want {
		t.Errorf("the last status is %d, not %d", r.Status, want)
	}
}

func TestSequenceIsExactOverTheWrap(t *testing.T) {
	for name, id := range map[string]zyre.ID{"plain ID": plainID, "random UUID": zyre.ID(uuid.New())} {
		t.Run(name, func(t *testing.T) {
			us, f := audited(t, id)
			ctx := within(t, longStepTimeout)
			us.flood(ctx, id, 2*manyMessages, bulkSize)
			r := f.awaitReport(ctx, whisper, 2*manyMessages)
			t.Logf("messages by kind: %v", r.Counts)
			us.refute(zyre.Exit, id)
		})
	}
}

func TestEveryMemberSeesTheSameStatus(t *testing.T) {
	us, f := audited(t, plainID)
	for range 100 {
		if err := us.Join("MORE"); err != nil {
			t.Fatal(err)
		}
		if err := us.Leave("MORE"); err != nil {
			t.Fatal(err)
		}
	}
	// A peer that arrives later takes the status from HELLO and continues counting from there.
	late := startFake(t, zyre.ID(uuid.New()))
	late.do("audit", "socket", "inbox")
	late.connect(us.Endpoints()[0])
	late.send(helloID, late.hello(0))
	ctx := within(t, stepTimeout)
	us.await(ctx, zyre.Enter, late.id)
	if err := us.Join("LAST"); err != nil {
		t.Fatal(err)
	}
	early, now := f.awaitReport(ctx, join, 101), late.awaitReport(ctx, join, 1)
	if want := (2 + 201) % 256; early.Status != want || now.Status != want {
		t.Errorf("status %d and %d at the peers, not %d", early.Status, now.Status, want)
	}
}
