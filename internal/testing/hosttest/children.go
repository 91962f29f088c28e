package hosttest

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// SignalChildren sends a signal to each child of a process. It skips the test on systems that do not list them in /proc.
func SignalChildren(t *testing.T, parent int, sig os.Signal) {
	t.Helper()
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", parent))
	if len(lists) == 0 {
		t.Skip("this system does not list the children of a process")
	}
	for _, list := range lists {
		ids, _ := os.ReadFile(list) // The thread may have exited.
		for id := range strings.FieldsSeq(string(ids)) {
			pid, _ := strconv.Atoi(id)
			if child, err := os.FindProcess(pid); err == nil {
				_ = child.Signal(sig) // It may have exited.
			}
		}
	}
}
