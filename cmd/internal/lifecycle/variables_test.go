package lifecycle

import (
	"strings"
	"testing"
)

// A program that starts itself passes flags only as arguments.
func TestChildrenHaveNoVariables(t *testing.T) {
	got := withoutVariables([]string{"ZYRE_NAME=alice", "ZYRE_INTERFACE=lo", "ZYRE_PORT=1", "HOME=/"})
	if strings.Join(got, " ") != "ZYRE_INTERFACE=lo HOME=/" {
		t.Errorf("got %q", got)
	}
}
