package publishcmd

import (
	"io"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

func TestPublishSaysThatNewNamesAreLeftOut(t *testing.T) {
	dir := pictures(t)
	p := clitest.Start(t, nil, clitest.OnLoopback(clitest.Port(t), "publish", dir, "--stay")...)
	if !p.Stderr.Await("left out (hidden)") {
		t.Fatalf("standard error has:\n%s", p.Stderr)
	}
	write(t, filepath.Join(dir, "2026", "new.jpg"), "new")
	if !p.Stderr.Await("new.jpg is left out, like all new names") {
		t.Errorf("standard error has:\n%s", p.Stderr)
	}
}

func TestNewNamesAreReportedOnce(t *testing.T) {
	dir := pictures(t)
	var said strings.Builder
	p := publishJob{keepRunning: true, added: newNames{to: &said}}
	if err := p.take([]string{dir}); err != nil {
		t.Fatal(err)
	}
	out := newTransferPrinter(console.NewPrinter(io.Discard, false), io.Discard)
	now := time.Now()
	for _, step := range []struct {
		name  string
		lines int
	}{{"a.jpg", 0}, {".swap", 0}, {"b.jpg~", 0}, {"2027/d.jpg", 1}, {"e.jpg", 1}} {
		write(t, filepath.Join(dir, step.name), "new")
		p.added.last = time.Time{}
		for i := range p.added.folders {
			p.added.folders[i].checked = time.Time{} // the clock of the file system may not have moved
		}
		p.added.look(now, out)
		if strings.Count(said.String(), "\n") != step.lines {
			t.Errorf("after %s: %q", step.name, &said)
		}
	}
}
