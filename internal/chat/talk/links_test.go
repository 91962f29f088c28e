package talk

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/meshdir"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

var hostsPhone, miasPhone = strings.Repeat("c", 32), strings.Repeat("d", 32)

// switchTo is like use for a passphrase that later starts use too.
func (l *laptop) switchTo(passphrase string) {
	l.t.Helper()
	l.use(passphrase)
	check.NoError(l.t, l.RememberPassphrase())
}

// invite stores a link, and links a guest with two devices and the host's phone.
func (l *laptop) invite() {
	l.t.Helper()
	check.NoError(l.t, l.RemoveEndedLinks())
	mia := check.Must(l.Admit(miaID, "Mia"))
	check.NoError(l.t, errors.Join(
		os.WriteFile(filepath.Join(l.Dir(), LinkFile), nil, 0o600),
		mia.AddDevice(miasPhone, "phone"),
		l.Host().AddDevice(hostsPhone, "phone"),
		mia.Whisper(l.t.Context(), mia.Self(), "her note"),
		l.Host().Whisper(l.t.Context(), mia.Self(), "for her"),
	))
}

// wantLinks checks what invite has stored, as a page would find it.
func (l *laptop) wantLinks(areValid bool) {
	l.t.Helper()
	check.NoError(l.t, l.RemoveEndedLinks())
	check.Equal(l.t, "the link", disk.Exists(filepath.Join(l.Dir(), LinkFile)), areValid)
	for _, id := range []string{miaID, miasPhone, hostsPhone} {
		seat, _ := l.SeatOfDevice(id)
		check.Equal(l.t, "the device "+id, seat != nil, areValid)
	}
}

// asRelease090 stops the chat, and removes what that release does not record.
func (l *laptop) asRelease090() {
	l.quit()
	for _, path := range check.Must(filepath.Glob(filepath.Join(l.root, "*", "mesh.json"))) {
		text := regexp.MustCompile(`,"(standing|links)":"\w+"`).ReplaceAll(check.Must(os.ReadFile(path)), nil)
		check.NoError(l.t, os.WriteFile(path, text, 0o600))
	}
}

// asRelease090In leaves the records as a run of that release with a passphrase does, and starts the chat with it.
func (l *laptop) asRelease090In(passphrase string) {
	l.asRelease090()
	cfg := zyre.Config{Security: &zyre.Security{Secret: passphrase}}
	dir := check.Must(meshdir.Choose(l.root, cfg, false)).Path
	path := filepath.Join(dir, "mesh.json")
	text := regexp.MustCompile(`,"left":{.*?}`).ReplaceAll(check.Must(os.ReadFile(path)), nil)
	check.NoError(l.t, os.WriteFile(path, text, 0o600))
	l.touch(dir)
	l.switchTo(passphrase)
}

// touch makes a directory look like the most recently used one.
func (l *laptop) touch(dir string) {
	check.NoError(l.t, os.Chtimes(filepath.Join(dir, profileFile), time.Time{}, time.Now().Add(time.Hour)))
}

func TestWhichStartsEndLinks(t *testing.T) {
	for name, tt := range map[string]struct {
		steps    func(l *laptop)
		areValid bool
	}{
		"a restart":           {func(l *laptop) { l.switchTo("one") }, true},
		"a typo":              {func(l *laptop) { l.use("typo"); l.switchTo("one") }, true},
		"an unencrypted run":  {func(l *laptop) { l.use(""); l.switchTo("one") }, true},
		"a switch and back":   {func(l *laptop) { l.switchTo("two"); l.switchTo("one") }, false},
		"a stale start":       {func(l *laptop) { l.switchTo("two"); l.use("one") }, false},
		"a crash in a switch": {func(l *laptop) { check.NoError(l.t, l.EndLinks()); l.use("one") }, false},
		"the newer directory is gone": {func(l *laptop) {
			l.switchTo("two")
			l.quit()
			check.NoError(l.t, os.RemoveAll(l.Dir()))
			l.use("one")
		}, false},
		"an upgrade":                {func(l *laptop) { l.asRelease090(); l.switchTo("one") }, true},
		"an upgrade and a typo":     {func(l *laptop) { l.asRelease090(); l.use("typo"); l.switchTo("one") }, true},
		"a switch before upgrading": {func(l *laptop) { l.use("two"); l.asRelease090(); l.use("one") }, false},
		"a switch whose marks release 0.9.0 has erased": {func(l *laptop) {
			l.switchTo("two")
			l.asRelease090In("one")
		}, false},
		"a return whose marks release 0.9.0 has erased": {func(l *laptop) {
			l.switchTo("two")
			l.switchTo("one")
			l.asRelease090In("one")
		}, false},
		"a switch before upgrading that moved no notes": {func(l *laptop) {
			l.opt.History = Private
			l.use("two")
			l.asRelease090()
			l.touch(l.Dir())
			l.use("one")
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLaptop(t)
			l.switchTo("one")
			l.invite()
			tt.steps(l)
			l.wantLinks(tt.areValid)
		})
	}
}

func TestAnUpgradeKeepsTheLinksOfACopiedState(t *testing.T) {
	l := newLaptop(t)
	l.use("one")
	old := l.Dir()
	l.use("two")
	l.invite()
	l.asRelease090()
	l.touch(old)
	l.switchTo("two")
	l.wantLinks(true)
}

func TestASwitchKeepsTheDateOfTheLastUse(t *testing.T) {
	l := newLaptop(t)
	l.switchTo("one")
	l.invite()
	l.use("two")
	before := LastUse(l.root, "", "one")
	check.NoError(t, l.RememberPassphrase())
	check.Equal(t, "the date stays", LastUse(l.root, "", "one").Equal(before), true)
}

func TestASwitchEndsTheLinksOfTheMeshThatItEnters(t *testing.T) {
	l := newLaptop(t)
	l.switchTo("one")
	l.use("two")
	l.invite()
	l.switchTo("one")
	l.use("two")
	l.wantLinks(true)
	l.switchTo("two")
	l.wantLinks(false)
}

func TestAGuestGetsTheirSeatBackWithTheNewLink(t *testing.T) {
	l := newLaptop(t)
	l.use("")
	l.invite()
	l.switchTo("one")
	for range 2 {
		l.use("")
		l.wantLinks(false)
	}
	check.Equal(t, "a linked device returns", l.Readmit(miasPhone) || l.Readmit(hostsPhone), false)
	check.Equal(t, "the guest returns", l.Readmit(miaID), true)
	l.use("")
	check.NoError(t, l.RemoveEndedLinks())
	mia, _ := l.SeatOfDevice(miaID)
	wantTexts(t, mia, Whispers, "her note", "for her")
}

func TestLinksStayEndedUntilTheirRemovalIsSaved(t *testing.T) {
	l := newLaptop(t)
	l.switchTo("one")
	l.invite()
	l.switchTo("two")
	l.use("one")
	for _, name := range []string{LinkFile, profileFile} {
		path := filepath.Join(l.Dir(), name)
		check.NoError(t, l.Save())
		l.state.saving.Lock()
		check.NoError(t, errors.Join(os.RemoveAll(path), os.MkdirAll(filepath.Join(path, "in the way"), 0o700)))
		l.state.saving.Unlock()
		check.Equal(t, "the removal fails because of "+name, l.RemoveEndedLinks() != nil, true)
		check.Equal(t, "the mark stays", l.HasEndedLinks(), true)
		check.NoError(t, os.RemoveAll(path))
	}
	l.wantLinks(false)
	check.Equal(t, "the mark stays after the removal", l.HasEndedLinks(), false)
}

func TestOnlyASwitchReplacesAPassphrase(t *testing.T) {
	l := newLaptop(t)
	l.switchTo("one")
	l.switchTo("two")
	l.use("typo")
	for passphrase, want := range map[string]bool{"one": true, "two": false, "typo": false, "unused": false} {
		check.Equal(t, passphrase, new(Chat).WasReplaced(l.root, zyre.Config{Security: &zyre.Security{Secret: passphrase}}), want)
	}
	check.Equal(t, "a used passphrase has no date", LastUse(l.root, "", "one").IsZero(), false)
	check.Equal(t, "an unused passphrase has no date", LastUse(l.root, "", "unused").IsZero(), true)
}

func TestTheFirstEncryptionOfAClusterFollowsAnUnencryptedChat(t *testing.T) {
	l := newLaptop(t)
	for _, security := range []*zyre.Security{nil, {Secret: "one"}} {
		l.quit()
		cfg := zyre.Config{Interface: "lo", BeaconPort: -1, Cluster: "office", Security: security}
		l.Chat = check.Must(Start(t.Context(), cfg, Options{Dir: l.root}))
	}
	wantContains(t, l.notices(), "came along from your unencrypted chat")
}
