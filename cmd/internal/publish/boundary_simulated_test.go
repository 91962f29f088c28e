//go:build unix

package publish

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestWhereALinkMayLead(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, name := range []string{"key", "keys/key", "named", "other/f", "site/f", "site/.env", "site/.git/config", "site/f~", "site/build/f", "site/window.secret"} {
		hosttest.WriteFile(t, filepath.Join(dir, name), name)
	}
	hosttest.Symlink(t, "../keys", filepath.Join(dir, "site/.door"))
	hosttest.Symlink(t, "site/f", filepath.Join(dir, "back"))
	hosttest.Symlink(t, "site", filepath.Join(dir, "current"))
	const sent, kept = reasonCount, reasonCount + 1
	for target, want := range map[string][4]reason{ // plain, --follow-links, --archive, and both
		"f":                     {sent, sent, kept, kept},
		dir + "/site/f":         {sent, sent, sent, sent},
		"../back":               {sent, sent, sent, sent},
		"../other/f":            {sent, sent, sent, sent},
		"../named":              {sent, sent, sent, sent},
		"../key":                {outsideLink, sent, kept, sent},
		".door/key":             {outsideLink, sent, kept, kept},
		".door/../key":          {outsideLink, sent, kept, sent},
		"../keys":               {dirLink, dirLink, kept, kept},
		"../nothing":            {brokenLink, brokenLink, kept, kept},
		".env":                  {leftOutTarget, leftOutTarget, kept, kept},
		"f~":                    {leftOutTarget, leftOutTarget, kept, kept},
		"../site/.git/config":   {leftOutTarget, leftOutTarget, sent, sent},
		"../site/build/f":       {leftOutTarget, leftOutTarget, kept, kept},
		"../keys/key":           {outsideLink, sent, kept, sent},
		"../site/window.secret": {secretInDir, secretInDir, kept, kept},
	} {
		hosttest.Symlink(t, target, filepath.Join(dir, "site/link"))
		for i, want := range want {
			p := Job{FollowLinks: i%2 == 1, Archive: i >= 2, Stderr: new(strings.Builder)}
			check.NoError(t, p.Exclude.Set("build"))
			check.NoError(t, p.collectFiles([]string{dir + "/current", dir + "/other", dir + "/named"}))
			var got []reason
			for why, all := range p.left.paths {
				for _, o := range all {
					if filepath.Base(o.path) == "link" {
						got = append(got, reason(why))
					}
				}
			}
			for _, f := range p.files {
				if f.name == "current/link" {
					got = append(got, map[bool]reason{true: sent, false: kept}[f.target == ""])
				}
			}
			if len(got) != 1 || got[0] != want {
				t.Errorf("link to %s in mode %d: got %v, want %v", target, i, got, want)
			}
		}
	}
}

func TestALinkThatLeadsOutside(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		s.write("f", "x")
		s.write("../key", "private")
		s.link("root", "/")
		s.link("link", "../key")
		nas := s.start("nas", "receive DIR --archive")
		s.start("plain", publish).wantExit(t, 1, "1 left out (link that leads outside", "run/link\n", "--follow-links")
		s.start("excluding", publish+" --exclude link").wantExit(t, 0, "1 left out (link to a directory")
		nas.wantTree(t, "f=x")
		s.start("archiving", publish+" --archive").wantExit(t, 0)
		nas.wantTree(t, "f=x link->../key root->/")
		s.start("following", publish+" --archive --follow-links").wantExit(t, 0)
		nas.wantTree(t, "f=x link=private root->/")
	})
}

func TestAReceivedLinkIsPassedOnWithoutItsTarget(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "x")
		s.write("later", "x")
		s.write("../key", "private")
		key := filepath.Join(s.source, "../key")
		s.link("link", key)
		nas := s.start("nas", "receive DIR --archive")
		s.start("first", "publish SRC --archive").wantExit(t, 0)
		tree := filepath.Join(*nas.dir.Load(), "run")
		hosttest.Symlink(t, key, tree+"/own")
		next := s.start("next", "receive DIR --archive --group next")
		s.start("plain", "publish "+tree+" --follow-links --to next").wantExit(t, 1, "1 left out (it leads through a received link")
		next.wantTree(t, "f=x later=x own=private")
		s.start("archiving", "publish "+tree+" --follow-links --archive --to next").wantExit(t, 0)
		next.wantTree(t, "f=x later=x link->"+key+" own=private")

		standing := s.start("standing", "publish "+tree+"/later "+tree+"/link --stay --group next")
		time.Sleep(5 * time.Second)
		s.link("later", key)
		s.start("second", "publish SRC --archive --to nas").wantExit(t, 0)
		time.Sleep(5 * time.Second)
		standing.wantText(t, "a received link is not followed", true)
		check.Equal(t, "the copies", hosttest.Tree(t, filepath.Join(*next.dir.Load(), "@next")), "later=x")
	})
}

// leadOutside turns a file, a link and a directory of the source into links that lead outside, and adds another.
func (s *publishScene) leadOutside() {
	s.write("../private/f", "private")
	s.remove("sub")
	s.link("sub", "../private")
	for _, name := range []string{"file", "link", "new"} {
		s.link(name, "../private/f")
	}
}

func (s *publishScene) writeTree() {
	for _, name := range []string{"f", "file", "sub/f"} {
		s.write(name, "x")
	}
	s.link("link", "f")
}

func TestALinkThatAppearsDuringARunIsNotFollowed(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		s.writeTree()
		p := s.start("p", publish)
		time.Sleep(1500 * time.Millisecond) // between two checks of the files
		s.leadOutside()
		time.Sleep(2 * time.Second)
		nas := s.start("nas", "receive DIR")
		p.wantExit(t, 1, "3 left out (link that leads outside")
		nas.wantTree(t, "f=x")
	})
}

func TestAStandingOfferFollowsNoNewLinkOutside(t *testing.T) {
	const links = "f=y file->../private/f link->../private/f"
	const mirrored = links + " new->../private/f sub->../private"
	for flags, want := range map[string][2]string{
		"": {"f=y file=x link=x sub/f=x", "f=y"}, "--archive": {links + " sub/f=x", links}, "--mirror": {mirrored, mirrored},
	} {
		t.Run(flags, func(t *testing.T) {
			playPublish(t, 1, func(t *testing.T, s *publishScene) {
				s.writeTree()
				nas, p := s.start("nas", "receive DIR --archive"), s.start("p", "publish SRC --stay "+flags)
				time.Sleep(5 * time.Second)
				s.leadOutside()
				s.write("f", "y")
				time.Sleep(5 * time.Second)
				late := s.start("late", "receive DIR --archive")
				time.Sleep(5 * time.Second)
				nas.wantTree(t, want[0])
				late.wantTree(t, want[1])
				p.wantText(t, "leads outside", flags != "--mirror")

				s.remove("file")
				s.write("file", "z")
				time.Sleep(5 * time.Second)
				check.Equal(t, "a file that is back", nas.read("file")+late.read("file"), "zz")
			})
		})
	}
}

func TestAStandingOfferFollowsAnArgumentThatIsALink(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("../v1/f", "1")
		s.write("../v2/f", "22")
		s.link(".", "v1")
		nas := s.start("nas", "receive DIR")
		s.start("dir", "publish SRC --stay")
		time.Sleep(5 * time.Second)
		s.link(".", "v2")
		time.Sleep(5 * time.Second)
		nas.wantTree(t, "f=22")
	})
}

func TestAnExcludedDirectoryProtectsItsFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	hosttest.WriteFiles(t, ".", "all/web/x", "all/conf/key", "all/dotfiles/id")
	hosttest.Symlink(t, "dotfiles", "all/ssh")
	hosttest.Symlink(t, "../ssh/id", "all/web/id")
	for pattern, want := range map[string]string{
		"all/conf": "web/id web/x", "conf/": "web/id web/x", "all/ssh": "web/x key", "dotfiles": "web/x key", "other": "web/id web/x key",
	} {
		p := Job{FollowLinks: true, Stderr: new(strings.Builder)}
		check.NoError(t, p.Exclude.Set(pattern))
		check.NoError(t, p.collectFiles([]string{"all/web", "all/conf/key"}))
		var names []string
		for _, f := range p.files {
			names = append(names, f.name)
		}
		check.Equal(t, "without "+pattern, strings.Join(names, " "), want)
	}
}

func TestAnOpenFileWithoutANameIsSent(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("it needs /proc/self/fd")
	}
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "x")
		file := check.Must(os.Open(filepath.Join(s.source, "f")))
		defer file.Close()
		s.remove("f")
		nas := s.start("nas", "receive DIR")
		s.start("p", fmt.Sprintf("publish /proc/self/fd/%d --as run/f", file.Fd())).wantExit(t, 0)
		nas.wantTree(t, "f=x")
	})
}

func TestACopyIsAsPrivateAsItsSource(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		for _, name := range []string{"closed/f", "later/f", "same", "open"} {
			s.write(name, "x")
			hosttest.Chmod(t, filepath.Join(s.source, name), 0o644)
		}
		s.link("link", "closed/f")
		hosttest.Chmod(t, filepath.Join(s.source, "closed"), 0o700)
		nas := s.start("nas", "receive DIR")
		s.start("first", publish).wantExit(t, 0)
		hosttest.Chmod(t, filepath.Join(s.source, "same"), 0o700)
		hosttest.Chmod(t, filepath.Join(s.source, "later"), 0o700)
		s.start("second", publish).wantExit(t, 0)
		inbox := filepath.Join(*nas.dir.Load(), "run")
		hosttest.WantModes(t, inbox, map[string]string{"link": "-rw-------", "same": "-rw-------", "later": "drwx------"})
		check.Equal(t, "a public file", hosttest.Mode(filepath.Join(inbox, "open")), hosttest.Mode(filepath.Join(inbox, "closed/f")))
	})
}

func TestAnInstalledFileKeepsItsModeUntilItsNextVersion(t *testing.T) {
	t.Parallel()
	source, inbox, port := filepath.Join(t.TempDir(), "fw"), t.TempDir(), clitest.Port(t)
	hosttest.WriteFile(t, source, "x")
	hosttest.Chmod(t, source, 0o600)
	clitest.Start(t, nil, append(clitest.OnLoopback(port, "receive", inbox, "--name", "dev"), "--", "sh", "-c", `chmod 644 "$0"/fw`, inbox)...).Want("READY")
	for range 2 {
		clitest.WantPublish(t, port, []string{source, "--expect", "dev"}, 0)
		hosttest.WantModes(t, inbox, map[string]string{"fw": "-rw-r--r--"})
	}
}
