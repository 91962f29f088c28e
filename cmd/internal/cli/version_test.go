package cli

import (
	"os"
	"regexp"
	"runtime/debug"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestVersionMatchesTheChangelog(t *testing.T) {
	changelog := string(check.Must(os.ReadFile("../../../CHANGELOG.md")))
	headings := regexp.MustCompile(`(?m)^## (\S+)`).FindAllStringSubmatch(changelog, 2)
	want := "v" + headings[0][1]
	if headings[0][1] == "Unreleased" {
		want = "v" + headings[1][1] + "+dev"
	}
	check.Equal(t, "changelogVersion", changelogVersion, want)
}

func TestVersionOfEachKindOfBuild(t *testing.T) {
	const revision = "0123456789abcdef"
	for _, c := range []struct{ module, revision, modified, want string }{
		{"", "", "", changelogVersion},
		{"(devel)", "", "", changelogVersion},
		{"(devel)", revision, "true", changelogVersion + " 0123456789ab+dirty"},
		{"v0.0.0-20260102030405-0123456789ab", "", "", changelogVersion + " 0123456789ab"},
		{"v0.0.0-20260102030405-0123456789ab+dirty", revision, "true", changelogVersion + " 0123456789ab+dirty"},
		{"v0.5.1-0.20260102030405-0123456789ab", revision, "false", changelogVersion + " 0123456789ab"},
		{"v0.5.0", "", "", "v0.5.0"},
		{"v0.5.0-experimental", "", "", "v0.5.0-experimental"},
		{"v0.5.0-rc-1", "", "", "v0.5.0-rc-1"},
		{"v0.5.0-rc.1", revision, "false", "v0.5.0-rc.1 0123456789ab"},
		{"v0.5.0+dirty", revision, "true", "v0.5.0 0123456789ab+dirty"},
	} {
		info := &debug.BuildInfo{Main: debug.Module{Version: c.module}}
		if c.revision != "" {
			info.Settings = []debug.BuildSetting{{Key: "vcs.revision", Value: c.revision}, {Key: "vcs.modified", Value: c.modified}}
		}
		info.Settings = append(info.Settings, debug.BuildSetting{Key: "-trimpath", Value: "true"})
		check.Equal(t, c.module, versionOf(info), c.want)
	}
}
