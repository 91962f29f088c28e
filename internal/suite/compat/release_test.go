package compat

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

func TestOnlyListedNamesMayBeLost(t *testing.T) {
	listed := []change{
		{kind: CommandLine, names: []string{"zyre ping --count"}},
		{kind: GoNames, names: []string{"zyre.Start"}},
	}
	for _, c := range []struct {
		lost []string
		want string // in the only problem
	}{
		{lost: []string{"zyre ping --count"}},
		{lost: []string{"zyre ping --count", "zyre.Start"}, want: `"zyre.Start" of ` + Version() + " was removed"},
		{want: `"zyre ping --count" has not changed`},
	} {
		problems := unexplained(listed, CommandLine, c.lost)
		if len(problems) != min(len(c.want), 1) || !strings.Contains(strings.Join(problems, ""), c.want) {
			t.Errorf("after losing %q, got the problems %q, want %q", c.lost, problems, c.want)
		}
	}
}

func TestAStepCountsOnlyUnderUpgradingSinceTheRelease(t *testing.T) {
	const changelog = "# Changelog\n\nintroduction\n\n## Unreleased\n\n### Upgrading\n\n* Pass the\n  new flag.\n\n### Fixed\n\n* a bug\n\n" +
		"## 1.2.0 (abc)\n\n### Upgrading\n\n* Move the file.\n"
	for phrase, want := range map[string]bool{
		"Pass the new flag": true, "introduction": false, "a bug": false, "Move the file": false, "": false,
	} {
		if got := hasStep(changelog, "1.2.0", phrase); got != want {
			t.Errorf("%q: got %v, want %v", phrase, got, want)
		}
	}
	if hasStep(changelog, "1.3.0", "Pass the new flag") {
		t.Error("a step counts although the release has no heading")
	}
}
