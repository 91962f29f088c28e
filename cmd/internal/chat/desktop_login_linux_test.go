package chat

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestARepairDoesNotEnableADisabledLoginItem(t *testing.T) {
	hosttest.NewHome(t)
	item := LoginItem("chat")
	must(t, item.Enable(filepath.Join(t.TempDir(), "removed"), nil))
	path, err := item.path()
	must(t, err)
	entry, err := item.content()
	must(t, err)
	must(t, os.WriteFile(path, []byte(entry+"Hidden=true\n"), 0o600))
	must(t, item.Repair(stableProgram()))
	if item.WillRun() {
		t.Error("WillRun = true after a repair, although the user has disabled the item")
	}
}
