package talk

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// About one secret in 85 gives a first key that package curve rejects.
func TestEverySecretGivesAStableKey(t *testing.T) {
	long.ParallelIfQuick(t)
	for i := range 256 {
		var keys [2]string
		for run := range keys {
			cfg := zyre.Config{Security: &zyre.Security{}}
			if err := new(Chat).applyIdentity([]byte{byte(i)}, &cfg); err != nil {
				t.Fatalf("secret %d: %v", i, err)
			}
			keys[run] = cfg.Security.Cert.PublicKey().String()
		}
		if keys[0] != keys[1] {
			t.Fatalf("secret %d gives the keys %q", i, keys)
		}
	}
}

func (d *desk) path(name string) string { return filepath.Join(d.current().Dir(), name) }

func (d *desk) readFile(name string) []byte {
	d.t.Helper()
	text, err := os.ReadFile(d.path(name))
	d.must(err)
	return text
}

// edit stops the chat, changes one of its files, and starts it again.
func (d *desk) edit(name string, change func([]byte) []byte) {
	d.t.Helper()
	d.Stop()
	d.must(os.WriteFile(d.path(name), change(d.readFile(name)), 0o600))
	d.restart()
}

func TestDamagedState(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		ann.say("one", "two", "three")
		bob.Stop()
		ann.edit(history.JournalFile, func(text []byte) []byte {
			return slices.Concat([]byte("\ufeff"), bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n")), []byte(`{"entry":{"id`))
		})
		if notices := ann.shown(Notice); len(notices) > 0 {
			t.Errorf("an editor and a crash are no damage: %q", notices)
		}
		ann.edit(history.JournalFile, func(text []byte) []byte { return bytes.Replace(text, []byte(`"two"`), []byte(`"twx"`), 1) })
		ann.want(FirstRoom, "one", "three")
		ann.wantNotice("Damaged lines in ")
		bob.restart()
		ann.want(FirstRoom, "one", "two", "three")

		for name, notice := range map[string]string{profileFile: "have been reset", identityFile: "a new ID", boxFile: "is kept as"} {
			ann.edit(name, func([]byte) []byte { return bytes.Repeat([]byte("garbage\n"), 999) })
			ann.wantNotice(notice)
		}
		ann.whisper("bob", "still here")
		check.Equal(t, "there is a new box", ann.current().outbox.HasBox(), true)
		bob.want(Whispers, "still here")
	})
}

func TestStateOfANewerVersionIsLeftUntouched(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		path := ann.path(history.JournalFile)
		newer := []byte(`{"version":2}` + "\n")
		ann.edit(history.JournalFile, func([]byte) []byte { return newer })
		ann.say("hello")
		ann.wantNotice("use a newer go-zyre")
		if text, _ := os.ReadFile(path); !bytes.Equal(text, newer) {
			t.Errorf("the file has %q", text)
		}
	})
}

func TestASecondChatStoresNothing(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		first := addDesk(t, lan, "ann")
		first.say("hello")
		second := addDesk(t, lan, "second", func(d *desk) {
			d.stateless = true
			d.opt.Dir = filepath.Dir(first.current().Dir())
		})
		second.wantNotice("Another chat is using")
		second.wantNotice("run zyre chat --open, with the same --state")
		second.want(FirstRoom, "hello")
		if c := second.current(); c.Dir() != "" || c.Node().ID() == first.current().Node().ID() {
			t.Errorf("it has the directory %q and the ID %s", c.Dir(), c.Node().ID())
		}
	})
}

func TestKeepIsAnErrorIfItCannotBeSaved(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		inUse := filepath.Dir(ann.current().Dir())
		notADirectory := ann.path(identityFile)
		for _, dir := range []string{inUse, notADirectory} {
			_, err := Start(t.Context(), zyre.Config{}, Options{Dir: dir, Keep: time.Hour})
			if err == nil || !strings.Contains(err.Error(), "--keep was not applied") {
				t.Errorf("%s: got %v, want an error about --keep", dir, err)
			}
		}
	})
}

func TestTheChatSurvivesADiskFailure(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		ann.say("one")
		// A directory at that path makes every write fail.
		ann.must(os.Remove(ann.path(history.JournalFile)))
		ann.must(os.MkdirAll(filepath.Join(ann.path(history.JournalFile), "in the way"), 0o700))
		ann.say("two")
		bob.whisper("ann", "psst")
		ann.wantNotice("Cannot save the chat")
		ann.wantNotice(UnsavedWarning)
		check.Equal(t, "IsUnsaved", ann.current().IsUnsaved(), true)
		bob.want(FirstRoom, "one", "two")
		bob.Stop()
		ann.must(os.RemoveAll(ann.path(history.JournalFile)))
		time.Sleep(2 * saveRetry)
		ann.wantNotice("Saving works again")
		ann.Kill()
		ann.restart()
		ann.want(FirstRoom, "one", "two")
		ann.want(Whispers, "psst")
	})
}

func TestAWhisperSurvivesABoxFailure(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		ann.must(ann.current().outbox.CloseBox(t.Context()))
		ann.whisper("bob", "psst")
		ann.wantNotice("Cannot store a whisper")
		bob.want(Whispers, "psst")
	})
}

func TestWithoutHistoryNoTextIsStored(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		ann.say("earlier")
		before := ann.readFile(history.JournalFile)
		ann.opt.History = Private
		ann.restart()
		bob.say("later")
		// The answer is lost, so the letter comes again after the restart.
		lan.Cut(ann.Host, bob.Host)
		bob.whisper("ann", "psst")
		ann.Kill()
		lan.Heal()
		ann.restart()
		time.Sleep(time.Minute)
		wantStates(t, bob.seat(), Delivered)
		check.Equal(t, "shown to ann", ann.shown(Said), []string{"earlier", "later", "psst"})
		if !bytes.Equal(ann.readFile(history.JournalFile), before) || bytes.Contains(ann.readFile(profileFile), []byte("psst")) {
			t.Error("a text was stored, or the history has changed")
		}
	})
}
