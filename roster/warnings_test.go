package roster_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestSlipsAreAcceptedAndReported(t *testing.T) {
	t.Parallel()
	const rules = "owner call port:80,443\ngw write topic:a\n"
	mesh := meshtest.NewRoster(t, rules, "gw")
	check.NoError(t, roster.Remove(mesh.Dir("owner"), "gw"))
	list, err := roster.Read(mesh.Dir("owner"))
	check.NoError(t, err)
	if list.Rules != rules {
		t.Errorf("the rules are %q", list.Rules)
	}
	got := list.Warnings()
	if len(got) != 2 {
		t.Fatalf("Warnings = %q", got)
	}
	for i, want := range []string{"line 1 of the rules: 443 is the name of a service", `line 2 of the rules refers to "gw"`} {
		if !strings.HasPrefix(got[i], want) {
			t.Errorf("warning %d is %q, want %q", i, got[i], want)
		}
	}
}

// logLines receives each line of a log.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	select {
	case l <- string(line):
	default:
	}
	return len(line), nil
}

func (l logLines) await(text string) {
	for line := range l {
		if strings.Contains(line, text) {
			return
		}
	}
}

func TestNodesLogSlipsAtTheStartAndAfterAChange(t *testing.T) {
	t.Parallel()
	mesh := meshtest.NewRoster(t, "owner call port:80,443\n")
	lines := make(logLines, 100)
	cfg := mesh.Config("owner")
	cfg.Logger = slog.New(slog.NewTextHandler(lines, nil))
	node := zyretest.Start(t, cfg)
	lines.await("use port:443")
	mesh.SetRules("owner write topic:a,b\n")
	_, err := roster.Sync(t.Context(), node)
	check.NoError(t, err)
	lines.await("use topic:b")
}
