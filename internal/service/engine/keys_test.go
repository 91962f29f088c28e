package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

// An answer refers to the tables of its caller, which no limit covers once the caller has exited.
func TestAStoredRunDoesNotKeepItsAnswer(t *testing.T) {
	e := New(Config{ID: zre.ID{1}})
	e.Serve("pay", 0, 0)
	e.Receive(1, zre.ID{2}, []byte("ZSV1 CALL a pay\nkey: 0123456789abcdef\n\n"))
	r := e.Effects().Begin[0]
	e.Sent(e.Finish(1, r, nil, nil)[0])
	if r.ready[0] != nil {
		t.Error("the stored run refers to an answer that has been sent")
	}
}

// Appending chunks leaves spare capacity, which Limits.KeyBytes would not count.
func TestAStoredResponseHasNoSpareCapacity(t *testing.T) {
	e := New(Config{ID: zre.ID{1}})
	e.Serve("pay", 0, 0)
	e.Receive(1, zre.ID{2}, []byte("ZSV1 CALL a pay\nkey: 0123456789abcdef\n\n"))
	r := e.Effects().Begin[0]
	if _, err := e.Part(r, make([]byte, 1<<16)); err != nil {
		t.Fatal(err)
	}
	e.Sent(e.Finish(1, r, []byte("!"), nil)[0])
	if held, counted := int64(cap(r.result)), e.keptBytes.Total(); held != counted {
		t.Errorf("the stored response occupies %d bytes, and %d are counted", held, counted)
	}
}
