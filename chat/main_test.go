package chat

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// A user is a simulated host whose chat is in the room TEA.
type user struct {
	*zyretest.Host
	t       *testing.T
	running atomic.Pointer[Chat]
}

// addUser starts a user's chat. configure may change its settings for each run.
func addUser(t *testing.T, lan *zyretest.LAN, name string, configure ...func(*zyre.Config, *Options)) *user {
	u := &user{t: t}
	u.Host = lan.Host(name, func(ctx context.Context, dir string) error {
		cfg := zyre.Config{Name: name, Groups: []string{"TEA"}}
		opt := Options{Dir: dir}
		for _, change := range configure {
			change(&cfg, &opt)
		}
		c, err := Start(ctx, cfg, opt)
		if err != nil {
			return err
		}
		u.running.Store(c)
		<-ctx.Done()
		u.running.CompareAndSwap(c, nil)
		return c.Shutdown(ctx)
	})
	u.chat()
	return u
}

func withoutDir(_ *zyre.Config, opt *Options) { opt.Dir = "" }

func (u *user) chat() *Chat {
	u.t.Helper()
	zyretest.Wait(u.t, func() bool { return u.running.Load() != nil }, "%s has not started", u)
	return u.running.Load()
}

func (u *user) crash() {
	u.PowerOff()
	u.running.Store(nil)
}

func (u *user) room() *Conversation { return check.Must(u.chat().Join("TEA")) }

// await returns the next event that matches.
func (u *user) await(what string, matches func(Event) bool) Event {
	u.t.Helper()
	ctx, cancel := context.WithTimeout(u.t.Context(), 5*time.Minute)
	defer cancel()
	for ev, err := range u.chat().Events(ctx) {
		if err == nil && matches(ev) {
			return ev
		}
	}
	u.t.Fatalf("%s got no event for %s", u, what)
	return Event{}
}

func (u *user) awaitMessage(kind Kind, id string) Message {
	u.t.Helper()
	return u.await(string(kind)+" "+id, func(ev Event) bool { return ev.Kind == kind && ev.Message.ID == id }).Message
}

func (u *user) awaitPresence(name string, isOnline bool) Person {
	u.t.Helper()
	return u.await(name, func(ev Event) bool { return ev.Person.Name == name && ev.Person.Online == isOnline }).Person
}

func (u *user) fetch(id string) string {
	file := check.Must(u.chat().Fetch(u.t.Context(), id))
	defer file.Close()
	return string(check.Must(io.ReadAll(file)))
}

// startAlone starts a chat on loopback that has no peers.
func startAlone(t *testing.T, opt Options) (*Chat, error) {
	c, err := Start(t.Context(), zyre.Config{Name: "ann", Interface: "lo", BeaconPort: -1}, opt)
	if err == nil {
		t.Cleanup(func() { c.Shutdown(t.Context()) }) // It has ended by then, so the chat waits for no peers.
	}
	return c, err
}

func newFile(t *testing.T, name, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	check.NoError(t, os.WriteFile(path, []byte(content), 0o600))
	return path
}

func wantTexts(t *testing.T, messages []Message, want ...string) {
	t.Helper()
	var got []string
	for _, m := range messages {
		got = append(got, m.Text)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the messages %q, want %q", got, want)
	}
}
