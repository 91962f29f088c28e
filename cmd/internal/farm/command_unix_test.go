//go:build unix

package farm

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestCommand(t *testing.T) {
	supervisor := execute.NewSupervisor()
	defer supervisor.Close()
	node := zyretest.Start(t, zyre.Config{})
	id := zyre.ID{1}
	for _, c := range []struct {
		job    int
		script string
		want   string // the task's two streams, the worker's standard error, and the error
	}{
		{0, `cat; printf %s " $ZYRE_SERVICE $ZYRE_CALLER $ZYRE_CALLER_NAME $EXTRA $PWD"`, "in s " + id.String() + ` a\x1b 1 /|||<nil>`},
		{0, `printf why >&2; exit 3`, "||why|why"},
		{1, `printf why >&2; exit 3`, "|why||the command ended with exit code 3: why"},
		{0, `exit 3`, "|||the command ended with exit code 3"},
		{0, `printf why >&2; kill -9 $$`, "||why|the command ended with exit code 137 (SIGKILL)"},
	} {
		var stdout, stderr, own strings.Builder
		task := &Task{Request: &service.Request{Caller: id, Body: []byte("in")}, Job: c.job, Dir: "/", Env: []string{"EXTRA=1"}, Stdout: &stdout}
		if c.job != 0 {
			task.Stderr = &stderr
		}
		command := Command{Service: "s", Args: []string{"sh", "-c", c.script}, Supervisor: supervisor, Node: node, Stderr: &own}
		err := command.Run(t.Context(), task, "a\x1b")
		wantText(t, fmt.Sprintf("%s|%s|%s|%v", &stdout, &stderr, &own, err), c.want)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	command := Command{Supervisor: supervisor, Node: node}
	if err := command.Run(ctx, &Task{Request: &service.Request{}}, ""); err != errAbandoned {
		t.Errorf("a canceled call: %v", err)
	}
	ctx, cancel = context.WithTimeout(t.Context(), 0)
	defer cancel()
	err := command.Run(ctx, &Task{Request: &service.Request{}}, "")
	wantText(t, fmt.Sprint(err), "the command was stopped because the call timed out")
}
