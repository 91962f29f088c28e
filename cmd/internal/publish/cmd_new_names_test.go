package publish

import (
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestPublishWarnsThatNewFilesAreSkipped(t *testing.T) {
	dir := pictures(t)
	p := clitest.Start(t, nil, clitest.OnLoopback(clitest.Port(t), "publish", dir, "--stay")...)
	if !p.Stderr.Await("left out (hidden)") {
		t.Fatalf("standard error has:\n%s", p.Stderr)
	}
	hosttest.WriteFile(t, filepath.Join(dir, "2026", "new.jpg"), "new")
	if !p.Stderr.Await("new.jpg is new and will not be sent") {
		t.Errorf("standard error has:\n%s", p.Stderr)
	}
}
