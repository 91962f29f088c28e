//go:build unix

package publish

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func digestOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text)))[:12] }

// wantWords runs a command, and checks its output. A word that begins with "!" must not appear.
func (u *users) wantWords(user, line string, words ...string) {
	u.t.Helper()
	h := u.run(user, line)
	h.exit(u.t)
	for _, word := range words {
		text, isUnwanted := strings.CutPrefix(word, "!")
		h.wantText(u.t, text, !isUnwanted)
	}
}

func TestAPrivateFileIsNamedOnlyToItsSender(t *testing.T) {
	for name, c := range map[string]struct {
		flags  string
		others int
	}{"to": {"--to nas", 0}, "to, in bulk": {"--to nas", minBulkFiles}, "mirror": {"--mirror --expect nas", 0}} {
		t.Run(name, func(t *testing.T) {
			playPublish(t, 1, func(t *testing.T, s *publishScene) {
				u := newUsers(s)
				nas := s.start("nas", "receive DIR --archive")
				s.write("layoffs", "secret")
				s.write("../memo", "for all")
				u.run("ann", "publish SRC/../memo").wantExit(t, 0)
				s.writeMany(c.others)
				u.run("ann", "publish SRC "+c.flags).wantExit(t, 0)
				nas.Kill()
				nas.Start()
				count := fmt.Sprint(c.others+1, " private file")
				u.wantWords("bob", "inventory --wait=2s", "memo", count, "!run/", "!"+digestOf("secret"), "!unknown", "!hidden")
				u.wantWords("bob", "inventory --json", fmt.Sprintf(`"hidden":%d,"private":%[1]d`, c.others+1), "!run/", "!unknown")
				u.wantWords("ann", "inventory --json", "run/layoffs", digestOf("secret"), "!hidden")
			})
		})
	}
}

func TestAPrivateFileChangesTheStatusOnlyIfItFails(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		u := newUsers(s)
		s.write("../version", "1.0")
		nas := s.start("nas", "receive DIR --max-file 300000 --version-file "+s.source+"/../version")
		s.write("f", "public")
		u.run("ann", "publish SRC").wantExit(t, 0)

		text := randomText(1, 100_000)
		s.write("f", text)
		slow := u.run("ann", "publish SRC --to nas")
		s.lan.SetLink(slow.Host, nas.Host, zyretest.Link{Rate: 3000})
		time.Sleep(10 * time.Second)
		u.wantWords("bob", "inventory --summary", "1 ok")
		u.wantWords("ann", "inventory --summary", "an update had not finished")
		slow.wantExit(t, 0)
		u.wantWords("bob", "inventory --summary", "1 ok", "!run/f")

		s.write("large", randomText(2, 400_000))
		u.run("ann", "publish SRC/large --to nas").wantExit(t, 1)
		u.wantWords("bob", "inventory --summary", "failed: 1 private file could not be stored", "!large")
		u.wantWords("bob", "inventory --wait=2s", "2 private files, of which 1 failed", "!large", "!unknown", "!hidden")
		u.wantWords("ann", "inventory --wait=2s", "large, not stored")
		nas.Kill()
		nas.Start()
		u.wantWords("bob", "inventory --summary", "failed", "!large")

		u.run("ann", "publish SRC/large --as open --expect nas").wantExit(t, 1)
		u.wantWords("bob", "inventory --wait=2s", "open (large), not stored")
	})
}

func TestAFileWithAnOldReceiptIsPrivateUntilItIsPublished(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		u := newUsers(s)
		inbox := filepath.Join(u.homes, "inbox")
		nas := s.start("nas", "receive "+inbox)
		s.write("memo", "for all")
		u.run("ann", "publish SRC").wantExit(t, 0)
		nas.Stop()
		receipts := string(check.Must(os.ReadFile(inbox + "/.senders")))
		hosttest.WriteFile(t, inbox+"/.senders", strings.ReplaceAll(receipts, `,"public":true`, ""))
		nas.Start()
		u.wantWords("bob", "inventory --wait=2s", "1 private file", "!memo")
		u.run("ann", "publish SRC --to nas").wantExit(t, 0)
		u.wantWords("bob", "inventory --wait=2s", "!memo")
		u.run("ann", "publish SRC --stay")
		time.Sleep(10 * time.Second)
		u.wantWords("bob", "inventory --wait=2s", "run/memo", "!private")
	})
}

func TestATakeoverDoesNotNameAnotherSendersFiles(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		u := newUsers(s)
		s.start("nas", "receive DIR --archive")
		s.write("lawyer/divorce", "secret")
		s.write("will", "secret too")
		check.NoError(t, os.Mkdir(s.source+"/plans", 0o755))
		u.run("ann", "publish SRC --mirror").wantExit(t, 0)
		s.write("../bob/run/notes", "bob's")
		s.write("../moved/run/notes", "ann's")
		u.wantWords("bob", "publish SRC/../bob/run --mirror --check --force", "notes", "at least 4 of", "!lawyer", "!divorce", "!will", "!plans")
		u.wantWords("ann", "publish SRC/../moved/run --mirror --check --force", "lawyer/divorce", "will", "plans")

		// The takeover leaves what is below a name that the source skips.
		check.NoError(t, syscall.Mkfifo(s.source+"/../bob/run/lawyer", 0o600))
		u.wantWords("bob", "publish SRC/../bob/run --mirror --force", "!divorce", "!will")
		u.wantWords("bob", "inventory --wait=2s", "run/notes", "1 private file", "!divorce")
		s.remove("../bob/run/lawyer")
		u.wantWords("bob", "publish SRC/../bob/run --mirror --check", "!divorce", "!lawyer")
	})
}

func TestACheckDoesNotNameTheDirectoriesOfAnotherSendersFiles(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		u := newUsers(s)
		s.start("nas", "receive DIR --archive")
		s.write("lawyer/letters/divorce", "secret")
		u.run("ann", "publish SRC --to nas").wantExit(t, 0)
		s.write("../bob/run/notes", "bob's")
		u.wantWords("bob", "publish SRC/../bob/run --mirror --check", "notes", "!lawyer")
	})
}
