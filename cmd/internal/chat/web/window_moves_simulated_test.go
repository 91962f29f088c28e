//go:build long

package web

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A colleague runs a chat with a window that has no listener, because that would need a real socket.
type colleague struct {
	*zyretest.Host
	passphrase string // "" for no encryption
	opt        talk.Options

	window atomic.Pointer[Window]
	mu     sync.Mutex
	told   []string // the interfaces that have told them something, since the last call of report
}

func addColleague(lan *zyretest.LAN, name, passphrase string) *colleague {
	c := &colleague{passphrase: passphrase}
	c.Host = lan.Host(name, c.run)
	time.Sleep(time.Second)
	return c
}

func (c *colleague) run(ctx context.Context, dir string) error {
	var cfg zyre.Config
	if c.passphrase != "" {
		cfg.Security = &zyre.Security{Secret: c.passphrase}
	}
	opt := c.opt
	opt.Dir = dir
	chat := check.Must(talk.Start(ctx, cfg, opt))
	if opt.IsChosen {
		if err := chat.RememberPassphrase(); err != nil {
			return err
		}
	}
	for _, ev := range chat.Events().Take() {
		if strings.Contains(ev.Text, "back on a passphrase") {
			c.tell("notice")
		}
	}
	w := &Window{owner: newGuest(chat.Host()), server: newServer(chat, Options{})}
	w.stored = check.Must(readWindowState(chat.Dir())).following(chat)
	c.window.Store(w)
	where := "desktop" // and the terminal
	if opt.IsScript {
		where = "stderr"
	}
	WatchMoves(ctx, chat, w, opt.IsScript, func() { c.tell(where) })
	ctx = context.WithoutCancel(ctx)
	return errors.Join(chat.Close(ctx), chat.Node().Close(ctx))
}

func (c *colleague) tell(where string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.told = append(c.told, where)
}

// report lists the notices and announcements since its last call, and "window" if that shows the hint now.
func (c *colleague) report() string {
	if c.window.Load().showsHint.Load() {
		c.tell("window")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	told := c.told
	c.told = nil
	return strings.Join(told, " ")
}

// restart restarts chats at the same time, and waits until they have seen each other.
func restart(passphrase string, opt talk.Options, all ...*colleague) {
	for _, c := range all {
		c.Stop()
	}
	for _, c := range all {
		c.passphrase = passphrase
		c.opt = opt
		c.Start()
	}
	time.Sleep(15 * time.Second)
}

// dropRanks leaves the records of all meshes as releases 0.7.0 and 0.8.0 write them.
func (c *colleague) dropRanks(t *testing.T) {
	root := filepath.Dir(c.window.Load().server.chat.Dir())
	for _, path := range check.Must(filepath.Glob(filepath.Join(root, "*", "mesh.json"))) {
		text := regexp.MustCompile(`,"rank":\d+`).ReplaceAll(check.Must(os.ReadFile(path)), nil)
		check.NoError(t, os.WriteFile(path, text, 0o600))
	}
}

func TestWhoIsToldOfAChangeOfPassphrase(t *testing.T) {
	// What each person gets after the change, and after each of two restarts.
	want := map[string][3]string{
		"maker":             {"", "", ""},
		"follows":           {"desktop", "", ""},
		"left behind":       {"desktop window", "window", "window"},
		"has a script":      {"stderr window", "desktop window", "window"},
		"has only a script": {"stderr window", "window", "window"},
		"falls back":        {"notice desktop window", "window", "window"},
	}
	roles := slices.Sorted(maps.Keys(want))
	for way, tt := range map[string]struct {
		first, old   string // the maker has used first before old
		opt          talk.Options
		isOldRelease bool
	}{
		"in the window":        {first: "old", old: "old", opt: talk.Options{IsChosen: true}},
		"with a file":          {first: "old", old: "old"},
		"stored without ranks": {first: "old", old: "old", isOldRelease: true},
		"with Use again":       {first: "new", old: "old", opt: talk.Options{IsChosen: true}},
		"from no encryption":   {opt: talk.Options{IsChosen: true}},
	} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				people := map[string]*colleague{}
				var office []*colleague
				passphrase := tt.first
				for _, role := range []string{"maker", "falls back", "follows", "left behind", "has a script", "has only a script"} {
					people[role] = addColleague(lan, fmt.Sprint("desk", len(office)), passphrase)
					passphrase = tt.old
					office = append(office, people[role])
				}
				restart(tt.old, talk.Options{}, office...)
				restart(tt.old, talk.Options{IsScript: true}, people["has a script"], people["has only a script"])
				time.Sleep(time.Minute)

				restart("new", tt.opt, people["maker"], people["falls back"])
				restart("new", tt.opt, people["follows"])
				if tt.isOldRelease {
					for _, c := range office {
						c.dropRanks(t)
					}
				}
				restart(tt.old, talk.Options{}, people["falls back"])
				for start := range 3 {
					for _, role := range roles {
						c := people[role]
						if start > 0 {
							restart(c.passphrase, talk.Options{IsScript: role == "has only a script"}, c)
						}
						expected := want[role][start]
						if tt.old == "" { // an unencrypted chat has a warning of its own
							expected = strings.TrimPrefix(expected, "notice ")
						}
						check.Equal(t, fmt.Sprintf("%s, start %d", role, start), c.report(), expected)
					}
				}
			})
		})
	}
}

func TestColleaguesWhoSwitchInTurnCauseOneHint(t *testing.T) {
	t.Parallel()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addColleague(lan, "ann", "old")
		bob := addColleague(lan, "bob", "old")
		cat := addColleague(lan, "cat", "old")
		dan := addColleague(lan, "dan", "old")
		restart("old", talk.Options{IsChosen: true}, bob)
		login := func(daysLater time.Duration) string {
			for _, c := range []*colleague{ann, bob, cat, dan} {
				c.Stop()
			}
			time.Sleep(daysLater * 24 * time.Hour)
			restart("new", talk.Options{}, ann)
			restart("old", talk.Options{}, bob)
			return bob.report()
		}
		restart("new", talk.Options{}, ann)
		check.Equal(t, "the first colleague", bob.report(), "desktop window")
		restart("new", talk.Options{}, cat)
		check.Equal(t, "the second colleague", bob.report(), "window")
		ann.Stop()
		cat.Stop()
		restart("old", talk.Options{}, bob)
		check.Equal(t, "after both have gone home", bob.report(), "window")
		check.NoError(t, bob.window.Load().dismissMove(request{}, nil))
		restart("new", talk.Options{}, dan)
		check.Equal(t, "the third colleague, after a dismissal", bob.report(), "")
		check.Equal(t, "after six days", login(6), "")
		check.Equal(t, "after a week", login(1), "desktop window")
		check.Equal(t, "six days after that", login(6), "window")
		check.Equal(t, "after another week", login(1), "desktop window")

		check.NoError(t, bob.window.Load().dismissMove(request{}, nil))
		restart("typo", talk.Options{IsScript: true}, bob)
		check.Equal(t, "after a start with a typo", login(0), "")
		restart("newer", talk.Options{IsChosen: true}, bob)
		restart("old", talk.Options{IsChosen: true}, bob)
		check.Equal(t, "after a change of his own passphrase", bob.report(), "desktop window")
		restart("old", talk.Options{}, ann, cat, dan)
		check.Equal(t, "when everybody is back", bob.report(), "")
	})
}

func TestAnotherTeamCausesAHintOnlyIfItIsNewToTheChat(t *testing.T) {
	t.Parallel()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		payroll := addColleague(lan, "payroll", "theirs")
		ann := addColleague(lan, "ann", "ours")
		bob := addColleague(lan, "bob", "ours")
		time.Sleep(2 * maxExitDelay)
		ann.Stop()
		time.Sleep(maxExitDelay)
		check.Equal(t, "when a colleague goes home", bob.report(), "")
		for _, want := range []string{"desktop window", "window"} {
			restart("ours", talk.Options{}, bob)
			check.Equal(t, "at a login", bob.report(), want)
		}
		check.Equal(t, "the other team", payroll.report(), "")
	})
}

func TestSomeoneWhoHasMovedIsToldOfTheNextChange(t *testing.T) {
	t.Parallel()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addColleague(lan, "ann", "old")
		bob := addColleague(lan, "bob", "old")
		restart("new", talk.Options{}, ann, bob)
		time.Sleep(maxExitDelay)
		addColleague(lan, "phone", "newest") // Ann's new node appears before her old one has gone.
		time.Sleep(minStay)
		ann.Stop()
		time.Sleep(2 * moveInterval)
		check.Equal(t, "bob", bob.report(), "desktop window")
	})
}
