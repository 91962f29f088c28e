package chat

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestARepairDoesNotEnableADisabledLoginItem(t *testing.T) {
	hosttest.NewHome(t)
	item := LoginItem("chat")
	check.NoError(t, item.Enable(filepath.Join(t.TempDir(), "removed"), nil))
	path, err := item.path()
	check.NoError(t, err)
	entry, err := item.content()
	check.NoError(t, err)
	check.NoError(t, os.WriteFile(path, []byte(entry+"Hidden=true\n"), 0o600))
	check.NoError(t, item.Repair(stableProgram()))
	if item.WillRun() {
		t.Error("WillRun = true after a repair, although the user has disabled the item")
	}
}
