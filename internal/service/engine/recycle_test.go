package engine

import (
	"bytes"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

// An instance can guess an ID, and answer a CALL that is still queued. If that CALL then turns out to be
// unsent, the call that has inherited its memory must not be sent a second time.
func TestUnsentIgnoresARecycledCall(t *testing.T) {
	e := New(Config{ID: zre.ID{1}})
	instance := zre.ID{2}
	e.Joined(instance, "pay")
	first, _ := e.Call(Request{Name: "pay"})
	queued, _ := e.Pull(1, first)
	e.Receive(1, instance, encode("DONE", nil, first.id))
	e.Pending().Reset()
	e.Recycle(first)

	second, _ := e.Call(Request{Name: "pay"})
	if second != first {
		t.Fatal("the call was not reused")
	}
	sent, _ := e.Pull(1, second)
	e.Unsent(queued)
	if why := second.Waits(); why != nil {
		t.Errorf("the call in flight looks for an instance again: %v", why)
	}
	e.Unsent(sent)
	if second.Waits() == nil {
		t.Error("the call ignores that its own message was not sent")
	}
}

func TestRecycleKeepsTheResponseOfAKey(t *testing.T) {
	e := New(Config{ID: zre.ID{1}})
	e.Serve("pay", 0, 0)
	e.Receive(1, zre.ID{2}, []byte("ZSV1 CALL a pay\nkey: 0123456789abcdef\n\n"))
	a := e.Finish(1, e.Effects().Begin[0], []byte("paid"), nil)[0]
	e.Sent(a)
	e.Pending().Reset()
	e.Recycle(a)

	e.Receive(1, zre.ID{2}, []byte("ZSV1 CALL b pay\nkey: 0123456789abcdef\n\n"))
	fx := e.Effects()
	if len(fx.Answers) != 1 {
		t.Fatalf("the retry has %d answers, want the stored one", len(fx.Answers))
	}
	if msg, _, _ := fx.Answers[0].Next(); !bytes.HasSuffix(msg, []byte("paid")) {
		t.Errorf("the retry gets %q", msg)
	}
}

func TestSpareMemoryIsLimited(t *testing.T) {
	const burst = 3 * maxSpare
	self := zre.ID{1}
	e := New(Config{ID: self})
	e.Serve("echo", burst, 0)
	e.Joined(self, "echo")
	var owners []Owner
	var sent []Message
	for range burst {
		c, _ := e.Call(Request{Name: "echo"})
		m, _ := e.Pull(1, c)
		e.Receive(1, self, m.Data)
		a := e.Finish(1, e.Effects().Begin[0], nil, nil)[0]
		done, _, _ := a.Next()
		e.Sent(a)
		e.Receive(1, self, done)
		owners = append(owners, c, a)
		sent = append(sent, m)
	}
	e.Pending().Reset()
	for _, o := range owners {
		e.Recycle(o)
	}
	e.RecycleMessages(sent)
	s := &e.spare
	for kind, n := range map[string]int{"calls": len(s.calls), "runs": len(s.runs), "answers": len(s.answers), "buffers": len(s.buffers)} {
		if n != maxSpare {
			t.Errorf("%d spare %s, want %d", n, kind, maxSpare)
		}
	}
}
