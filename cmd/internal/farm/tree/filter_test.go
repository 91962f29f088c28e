package tree

import (
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func newRepository(t *testing.T, all files) string {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs git")
	}
	dir := write(t, t.TempDir(), all)
	check.NoError(t, exec.Command("git", "init", "--template=", dir).Run())
	return dir
}

// wantSent compares the entries of a snapshot, except for .gitignore files.
func wantSent(t *testing.T, dir string, f Filter, want string) *Snapshot {
	t.Helper()
	s, err := Take(t.Context(), dir, f)
	check.NoError(t, err)
	check.NoError(t, s.Close())
	var sent []string
	for _, e := range s.manifest.entries {
		if path.Base(e.path) != ignoreFile {
			sent = append(sent, e.path)
		}
	}
	wantList(t, sent, want)
	return s
}

func wantList(t *testing.T, list []string, want string) {
	t.Helper()
	if got := strings.Join(list, " "); got != want {
		t.Errorf("got  %+q\nwant %+q", got, want)
	}
}

func TestDirectoriesOfIgnoredFilesExist(t *testing.T) {
	dir := newRepository(t, files{
		".gitignore": "*.log\nbuild/\ntmp/*\n", "logs/a.log": "", "logs/deep/b.log": "", "logs/empty": "dir", "logs/build/x": "",
		"tmp/a": "", "tmp/d/b": "", "build/o": "", "own/.gitignore": "*\n", "own/secret": "", "z.log": "",
	})
	s := wantSent(t, dir, Filter{}, "logs logs/deep logs/empty own tmp")
	wantList(t, s.Ignored, ".git/ build/ z.log logs/a.log logs/build/ own/.gitignore own/secret tmp/a tmp/d/ logs/deep/b.log")
	wantList(t, s.Warnings, "")
	wantSent(t, filepath.Join(dir, "logs"), Filter{}, "deep empty")
}

func TestInclude(t *testing.T) {
	dir := newRepository(t, files{".gitignore": "build/\nvendor/\n.env\n", ".env": "", "build/a/x.bin": "", "build/b/y": "", "vendor/v/z": ""})
	s := wantSent(t, dir, Filter{Include: []string{"**/*.bin", "typo"}}, "build build/a build/a/x.bin")
	wantList(t, s.Ignored, ".env .git/ vendor/ build/b/")
	if len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], `"typo" matches nothing`) {
		t.Errorf("warnings: %q", s.Warnings)
	}
	wantSent(t, dir, Filter{Include: []string{"vendor", ".env", ".git/HEAD"}}, ".env .git .git/HEAD vendor vendor/v vendor/v/z")
	linked := write(t, t.TempDir(), files{".git": "gitdir: " + filepath.Join(dir, ".git") + "\n"})
	wantSent(t, linked, Filter{Include: []string{".git"}}, "")
}

func TestIgnoreRulesApplyInEitherNormalization(t *testing.T) {
	dir := newRepository(t, files{
		".gitignore": "\u00e9.key\nu\u0308/\n*.pem\n!\u00e4.pem\n", "e\u0301.key": "", "\u00fc/secret": "", "o\u0308.pem": "", "\u00e4.pem": "",
	})
	wantSent(t, dir, Filter{}, "\u00e4.pem \u00fc")
}

func TestRulesThatAreNotAppliedAreReported(t *testing.T) {
	for _, top := range []string{
		newRepository(t, files{".gitignore": "d/\n", "d/x": ""}),
		write(t, t.TempDir(), files{".gitignore": "d/\n", "d/x": ""}),
	} {
		if s := wantSent(t, filepath.Join(top, "d"), Filter{}, "x"); len(s.Warnings) != 1 || !strings.Contains(s.Warnings[0], "not applied") {
			t.Errorf("warnings: %q", s.Warnings)
		}
	}
}

func TestRulesInUTF16AboveTheDirectoryMatterOnlyWithinItsRepository(t *testing.T) {
	top := newRepository(t, files{".gitignore": "\xff\xfex\x00\n\x00", "d/x": ""})
	if _, err := Take(t.Context(), filepath.Join(top, "d"), Filter{}); err == nil || !strings.Contains(err.Error(), "save the file as UTF-8") {
		t.Errorf("got %v", err)
	}
	check.NoError(t, exec.Command("git", "init", "--template=", filepath.Join(top, "d")).Run())
	wantSent(t, filepath.Join(top, "d"), Filter{}, "x")
}

func TestRulesAboveTheDirectoryApplyWithOrWithoutARepository(t *testing.T) {
	for name, above := range map[string]files{
		"two levels":                   {".gitignore": ".env\n", "mono/.gitignore": "/svc/build\n"},
		"below rules that exclude all": {".gitignore": "*\n", "mono/.gitignore": ".env\n/svc/build\n"},
		"an exception":                 {".gitignore": ".env\nbuild\nmain\n", "mono/svc/.gitignore": "!main\n"},
	} {
		t.Run(name, func(t *testing.T) {
			top := write(t, newRepository(t, above), files{"mono/svc/.env": "", "mono/svc/build/o": "", "mono/svc/main": ""})
			dirs := []string{filepath.Join(top, "mono", "svc")}
			if link := filepath.Join(t.TempDir(), "link"); os.Symlink(dirs[0], link) == nil {
				dirs = append(dirs, link)
			}
			for range 2 {
				for _, dir := range dirs {
					wantSent(t, dir, Filter{}, "main")
					wantSent(t, dir, Filter{Include: Patterns{".env"}}, ".env main")
				}
				check.NoError(t, os.RemoveAll(filepath.Join(top, GitDir)))
			}
		})
	}
}

func TestRulesInASharedDirectoryDoNotApply(t *testing.T) {
	shared := write(t, t.TempDir(), files{".gitignore": "x\n", "d/x": ""})
	check.NoError(t, os.Chmod(shared, 0o777|os.ModeSticky))
	if info, err := os.Stat(shared); err != nil || info.Mode()&os.ModeSticky == 0 {
		t.Skip("needs the sticky bit")
	}
	wantSent(t, filepath.Join(shared, "d"), Filter{}, "x")
}

func TestNothingIsSentIfTheProjectsOwnRulesCannotBeApplied(t *testing.T) {
	appendedInUTF16 := strings.Repeat("# a comment\n", 100) + "x\x00\n\x00"
	for rules, name := range map[string]string{"\xff\xfex\x00\n\x00": ".gitignore", appendedInUTF16: ".gitignore", "x\n": ".hgignore"} {
		if _, err := Take(t.Context(), newRepository(t, files{name: rules, "x": ""}), Filter{}); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v", name, err)
		}
		s, err := Take(t.Context(), newRepository(t, files{"vendored/" + name: rules}), Filter{})
		check.NoError(t, err)
		check.NoError(t, s.Close())
		check.Equal(t, "warnings about a nested "+name, len(s.Warnings), 1)
	}
}

func TestIgnoreRulesNeedNotBeUTF8(t *testing.T) {
	s, err := Take(t.Context(), newRepository(t, files{".gitignore": "caf\xe9\n"}), Filter{})
	check.NoError(t, err)
	check.NoError(t, s.Close())
	check.Equal(t, "warnings", len(s.Warnings), 0)
}

func TestSecretsAndResultsAreLeftOut(t *testing.T) {
	dir := write(t, t.TempDir(), files{
		"mesh/roster": "", "mesh/signing.key": "", "other/owner": "", "other/key_secret": "", "pass": "", "team/roster": "",
		"old/" + ResultsIndexFile: "",
	})
	check.NoError(t, os.Link(filepath.Join(dir, "mesh/signing.key"), filepath.Join(dir, "twin")))
	f := Filter{Secrets: secrets.InUse(filepath.Join(dir, "mesh"), filepath.Join(dir, "pass"), ""), Include: []string{"**"}}
	wantList(t, wantSent(t, dir, f, "team team/roster").Withheld, "mesh/ other/ pass twin")
	f.Include = []string{"mesh", "other", "pass"}
	wantSent(t, dir, f, "other other/key_secret other/owner team team/roster")
	wantSent(t, filepath.Join(dir, "mesh"), Filter{}, "roster")
}

func TestThePathLimitOfAManifest(t *testing.T) {
	for length, wantErr := range map[int]string{maxPath: "<nil>", maxPath + 1: "exceeds 4096 bytes"} {
		for _, prefix := range []string{"d", "la\x00"} {
			if _, err := Unpack(packed([]byte(prefix + strings.Repeat("x", length) + "\x00"))); !strings.Contains(fmt.Sprint(err), wantErr) {
				t.Errorf("%q and %d bytes: %v", prefix, length, err)
			}
		}
	}
}

func TestResultsDirectoryNeverHidesSourceFiles(t *testing.T) {
	dir := newRepository(t, files{
		".gitignore": "*.tmp\n", "src/sub/main.c": "", "out/log": "", "out/sub/old.tmp": "", "used/" + ResultsIndexFile: "", "used/1/a": "",
	})
	f := Filter{Skip: []string{filepath.Join(dir, "out/log")}, Results: filepath.Join(dir, "out")}
	wantSent(t, dir, f, "src src/sub src/sub/main.c")
	f.Results = filepath.Join(dir, "used")
	wantList(t, wantSent(t, dir, f, "out out/sub src src/sub src/sub/main.c").Warnings, "")
	f.Results = filepath.Join(dir, "src")
	if _, err := Take(t.Context(), dir, f); !strings.Contains(fmt.Sprint(err), "would not get src/sub/main.c") {
		t.Errorf("results in a source directory: %v", err)
	}
}

func TestResultsDirectoryNeverHidesLinks(t *testing.T) {
	needUnix(t)
	dir := write(t, t.TempDir(), files{"main.c": "", "src/alias.c": "link:../main.c"})
	f := Filter{Results: filepath.Join(dir, "src")}
	if _, err := Take(t.Context(), dir, f); !strings.Contains(fmt.Sprint(err), "would not get src/alias.c") {
		t.Errorf("results in a directory of links: %v", err)
	}
}
