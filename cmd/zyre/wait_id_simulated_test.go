package main

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestACommandForAFullIDWaitsForNoOtherNode(t *testing.T) {
	writeHello(t)
	idFile := filepath.Join(t.TempDir(), "id")
	id, err := zyre.LoadID(idFile)
	if err != nil {
		t.Fatal(err)
	}
	play := func(t *testing.T, name, to string) waitResult {
		c := sendingCommands[name]
		scene := waitScene{to: to}
		if c.peer == "echo" {
			scene.bob = func(ctx context.Context, _ string) error {
				return serveEchoWith(ctx, zyre.Config{Name: "bob", ID: id, Discard: true})
			}
		}
		c.peer += " --id-file " + idFile
		r := scene.play(t, c)
		r.expect(t, "bob", settled, false)
		return r
	}
	for _, name := range []string{"whisper", "call --to", "post", "publish --to", "pipe whisper"} {
		t.Run(name, func(t *testing.T) {
			if r := play(t, name, id.String()); r.took > waitrule.QuietTime-100*time.Millisecond {
				t.Errorf("with the ID, the command took %v", r.took)
			}
			if r := play(t, name, id.String()[:8]); r.took < waitrule.QuietTime {
				t.Errorf("a prefix can be ambiguous, but the command took only %v", r.took)
			}
		})
	}
	if r := play(t, "whisper member", id.String()); r.took < waitrule.QuietTime {
		t.Errorf("another node may have a roster without the recipient, but the command took only %v", r.took)
	}
}
