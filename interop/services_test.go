//go:build interop

package interop

import (
	"bytes"
	"context"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// TestZyreJSServesAndCalls calls a service of ours from a short program on zyre.js, and a
// service of that program from our node.
func TestZyreJSServesAndCalls(t *testing.T) {
	needHosts(t)
	us := startOurs(t, zyre.Config{})
	m, err := service.Attach(us.Node, service.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := m.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	_, err = m.Serve("reverse", func(_ context.Context, r *service.Request) ([]byte, error) {
		out := slices.Clone(r.Body)
		slices.Reverse(out)
		return out, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	z := startProgram(t, there, "zyrejs", "node", "reverse.js")
	z.await(within(t, stepTimeout), "answer", sees(us), hears([]byte("dlrow\nolleh")))

	theirs, err := us.WaitPeer(within(t, stepTimeout), "worker")
	if err != nil {
		t.Fatal(err)
	}
	for _, body := range [][]byte{[]byte("hello"), nil, []byte("a\n\nb\x00c"), bytes.Repeat([]byte("x1"), 1<<19)} {
		want := slices.Clone(body)
		slices.Reverse(want)
		got, err := m.Call(within(t, stepTimeout), "reverse", body, service.To(theirs.ID))
		if err != nil || !bytes.Equal(got, want) {
			t.Errorf("%d bytes: %.40q, %v", len(body), got, err)
		}
	}
}
