package eventqueue

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/node"
)

func TestAMarkIsPassedWithItsLastEvent(t *testing.T) {
	q := New(10, 1000)
	q.Put([]Event{{Kind: node.Whisper}})
	first, second := q.MarkNextPut(), q.MarkNextPut()
	q.Put([]Event{{Kind: node.Exit}})
	q.Put([]Event{{Kind: node.Enter}})
	for _, want := range []bool{false, true} {
		ev := check.Must(q.Next(t.Context()))
		check.Equal(t, "after "+ev.Kind.String(), []bool{first.IsPassed(), second.IsPassed()}, []bool{want, want})
	}
}
