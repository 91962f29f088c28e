//go:build long

package apptest

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// guideBlocks returns the code blocks that follow a heading of the guide.
func guideBlocks(t *testing.T, heading string) []string {
	t.Helper()
	page, err := os.ReadFile("../../../../docs/guide/tester-app.md")
	check.NoError(t, err)
	_, section, found := strings.Cut(string(page), "# "+heading+"\n")
	if !found {
		t.Fatalf("the guide has no heading %q", heading)
	}
	var blocks []string
	for _, match := range regexp.MustCompile("(?s)```\\w+\n(.*?)```").FindAllStringSubmatch(section, -1) {
		blocks = append(blocks, match[1])
	}
	return blocks
}

func TestTheGuidesPlanShowsEveryFault(t *testing.T) {
	plan := mustParsePlan(t, guideBlocks(t, "Plans")[0])
	if len(plan.kinds()) != len(allKinds) {
		t.Errorf("the plan contains only %v", plan.kinds())
	}
}

func TestTheGuidesEtcdExampleIsShort(t *testing.T) {
	if lines := strings.Count(guideBlocks(t, "Test etcd for lost writes")[0], "\n"); lines >= 30 {
		t.Errorf("it has %d lines", lines)
	}
}

// TestTheGuidesServers runs the guide's recipes for real servers as printed.
func TestTheGuidesServers(t *testing.T) {
	needFlag(t)
	t.Parallel()
	bin := t.TempDir()
	if out, err := exec.Command("go", "build", "-o", bin, "../../../../cmd/zyre").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	etcd := guideBlocks(t, "Test etcd for lost writes")[0]
	// The check must fail if all members lose their data at the same time.
	lossyEtcd := "printf 'inject off\\n8s 9s kill host-1 host-2 host-3' >plan\n" + strings.NewReplacer(
		"tester app --faults split,loss", "tester app --plan plan --settle 10s",
		"exec etcd", "rm -rf data; exec etcd",
	).Replace(etcd)
	postgres := guideBlocks(t, "Test PostgreSQL for power loss")[0]
	lossyPostgres := strings.NewReplacer("tester app", "tester app --settle 10s", "fsync=on", "fsync=off").Replace(postgres)
	for _, c := range []struct {
		name, needs, script, want string
		exitCode                  int
	}{
		{"etcd", "etcdctl", etcd, `(?s)ready +passed.*FAULT +split: workload \| host-\d.*FAULT +kill: .*check +\| all [1-9]\d* acknowledged writes`, 0},
		{"etcd with data loss", "etcdctl", lossyEtcd, `(?s)check +\| key-\d+.*ok +programs.*FAILED check.*which is fatal`, 1},
		{"PostgreSQL", "pg_config", postgres, `(?s)FAULT +power: .*automatic recovery.*all [1-9]\d* acknowledged writes`, 0},
		{"PostgreSQL without fsync", "pg_config", lossyPostgres, `(?s)FAILED check.*which is fatal.*\| \d+\n +\| these writes are lost`, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			if _, err := exec.LookPath(c.needs); err != nil {
				t.Skip(err)
			}
			if err := checkDisks(); err != nil && strings.Contains(c.script, "power") {
				t.Skip(err)
			}
			t.Parallel()
			ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
			defer cancel()
			cmd := exec.CommandContext(ctx, shellPath, "-ec", c.script)
			cmd.Dir = t.TempDir()
			cmd.Env = append(cmd.Environ(), "PATH="+bin+":"+os.Getenv("PATH"), "XDG_CACHE_HOME="+filepath.Join(cmd.Dir, "cache"))
			cmd.WaitDelay = time.Second
			out, err := cmd.CombinedOutput()
			if cmd.ProcessState.ExitCode() != c.exitCode || !regexp.MustCompile(c.want).Match(out) {
				t.Errorf("got %v, want exit code %d and output that matches %s:\n%s", err, c.exitCode, c.want, out)
			}
		})
	}
}
