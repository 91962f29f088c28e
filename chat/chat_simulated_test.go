package chat

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestARoomSurvivesACrashAndReachesLatecomers(t *testing.T) {
	long.ParallelIfQuick(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addUser(t, lan, "ann")
		first := check.Must(ann.room().Say(t.Context(), "first"))
		ann.crash()
		ann.Start()
		second := check.Must(ann.room().Say(t.Context(), "second"))
		own := ann.await("any message", func(ev Event) bool { return ev.Message.Own })
		check.Equal(t, "the first event after a restart", own.Message.ID, second.ID)

		bob := addUser(t, lan, "bob", withoutDir)
		got := bob.awaitMessage(Synced, first.ID)
		check.Equal(t, "author", got.From.ID, first.From.ID)
		check.Equal(t, "conversation", got.Conversation, bob.room())
		if err := bob.chat().Delete(t.Context(), first.ID); !errors.Is(err, fs.ErrPermission) {
			t.Errorf("deleting another's message: got %v", err)
		}
		reply := check.Must(bob.room().Say(t.Context(), "oops"))
		ann.awaitMessage(Said, reply.ID)
		check.NoError(t, bob.chat().Delete(t.Context(), reply.ID))
		check.Equal(t, "deleted text", ann.awaitMessage(Deleted, reply.ID).Text, "")
		wantTexts(t, ann.room().History("", 10), "first", "second")
	})
}

func TestHistoryPagesBackThroughKeptMessages(t *testing.T) {
	long.ParallelIfQuick(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		keep := Forever
		ann := addUser(t, lan, "ann", func(_ *zyre.Config, opt *Options) { opt.Keep = keep })
		bob := addUser(t, lan, "bob")
		ann.awaitPresence("bob", true)
		private := check.Must(check.Must(ann.chat().With("bob")).Say(t.Context(), "private"))
		ann.awaitMessage(Changed, private.ID)
		bob.Stop()
		file := check.Must(ann.room().SendFile(t.Context(), newFile(t, "old", "old content")))
		keep = 0
		for year := range 3 {
			check.Must(ann.room().Say(t.Context(), fmt.Sprint(year, "a")))
			check.Must(ann.room().Say(t.Context(), fmt.Sprint(year, "b")))
			ann.Stop()
			ann.SetClock(time.Now().AddDate(year+1, 0, 0))
			ann.Start()
		}
		check.Must(ann.room().Say(t.Context(), "recent"))
		var all []Message
		for page := ann.room().History("", 2); len(page) > 0; page = ann.room().History(page[0].ID, 2) {
			all = append(page, all...)
		}
		wantTexts(t, all, "", "0a", "0b", "1a", "1b", "2a", "2b", "recent")
		check.Equal(t, "attachment", ann.fetch(file.ID), "old content")
		wantTexts(t, ann.chat().Conversations()[1].History("", 1), "private")
		wantErrorText(t, errorOf(ann.chat().Conversations()[1].Say(t.Context(), "late")), "not seen for 30 days")
		if err := ann.chat().Delete(t.Context(), all[1].ID); err != nil {
			t.Error(err)
		}
		wantTexts(t, ann.room().History(all[3].ID, 2), "", "0b")

		ann.Stop()
		keep = 24 * time.Hour
		ann.Start()
		wantTexts(t, ann.room().History("", -1), "recent")
	})
}

func TestAPrivateFileWaitsThroughRestartsOnBothSides(t *testing.T) {
	long.ParallelIfQuick(t)
	path := newFile(t, "plan.txt", "the plan")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addUser(t, lan, "ann")
		bob := addUser(t, lan, "bob")
		ann.awaitPresence("bob", true)
		bob.Stop()
		offline := ann.awaitPresence("bob", false)
		sent := check.Must(check.Must(ann.chat().With("bob")).SendFile(t.Context(), path))
		check.Equal(t, "delivery", sent.Delivery, Waiting)
		os.Remove(path)
		ann.crash()
		ann.Start()
		bob.Start()

		check.Equal(t, "the first change", ann.awaitMessage(Changed, sent.ID).Delivery, Delivered)
		check.Equal(t, "conversation", check.Must(ann.chat().With(offline.ID)).ID, sent.Conversation.ID)
		ann.Stop()
		got := bob.awaitMessage(Said, sent.ID)
		check.Equal(t, "file", *got.File, File{Name: "plan.txt", Size: 8})
		check.Equal(t, "content", bob.fetch(sent.ID), "the plan")
		check.Equal(t, "latest conversation", bob.chat().Conversations()[1], got.Conversation)
	})
}

func TestPrivateConversationsHaveSeparateHistories(t *testing.T) {
	long.ParallelIfQuick(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addUser(t, lan, "ann", withoutDir)
		bob := addUser(t, lan, "bob", withoutDir)
		addUser(t, lan, "carol", withoutDir)
		zyretest.Wait(t, func() bool { return len(ann.room().People()) == 2 }, "ann is alone")
		pair := check.Must(ann.chat().With("bob"))
		three := check.Must(ann.chat().With("carol", "bob"))
		check.Must(pair.Say(t.Context(), "for bob"))
		var last Message
		for i := range 300 { // more than History reads at a time
			last = check.Must(three.Say(t.Context(), fmt.Sprint(i)))
		}
		wantTexts(t, pair.History("", 5), "for bob")
		wantTexts(t, three.History(last.ID, 2), "297", "298")
		wantTexts(t, pair.History(last.ID, 2))
		check.Equal(t, "all messages", len(three.History("", -1)), 300)

		got := bob.awaitMessage(Said, last.ID).Conversation
		check.Equal(t, "people", fmt.Sprint(got.People()), "[ann carol]")
		reply := check.Must(got.Say(t.Context(), "to both"))
		check.Equal(t, "conversation of the reply", ann.awaitMessage(Said, reply.ID).Conversation, three)
	})
}

func TestShutdownDeliversOrReportsPrivateMessages(t *testing.T) {
	long.ParallelIfQuick(t)
	path := newFile(t, "big", strings.Repeat("x", 500_000))
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		bob := addUser(t, lan, "bob")
		ann := addUser(t, lan, "ann", withoutDir)
		carol := addUser(t, lan, "carol", withoutDir)
		ann.awaitPresence("bob", true)
		carol.awaitPresence("bob", true)
		lan.SetLink(ann.Host, bob.Host, zyretest.Link{Rate: 200_000})
		sent := check.Must(check.Must(ann.chat().With("bob")).SendFile(t.Context(), path))
		if err := ann.chat().Shutdown(t.Context()); err != nil {
			t.Error(err)
		}
		check.Equal(t, "size", len(bob.fetch(sent.ID)), 500_000)

		inRoom := check.Must(carol.room().SendFile(t.Context(), newFile(t, "small", "x")))
		bob.awaitMessage(Said, inRoom.ID)
		bob.Stop()
		check.Must(check.Must(carol.chat().With("bob")).Say(t.Context(), "lost"))
		if err := carol.chat().Shutdown(t.Context()); !errors.Is(err, zyre.ErrUnconfirmed) {
			t.Errorf("got %v, want a report of the lost message", err)
		}
		bob.Start()
		if _, err := bob.chat().Fetch(t.Context(), inRoom.ID); !errors.Is(err, ErrUnavailable) {
			t.Errorf("fetching from an offline sender: got %v", err)
		}
	})
}

func TestEveryKindOfSecurity(t *testing.T) {
	long.ParallelIfQuick(t)
	members := meshtest.NewRoster(t, "", "ann", "bob")
	certs := map[string]*curve.Cert{"ann": check.Must(curve.Generate()), "bob": check.Must(curve.Generate())}
	keyring := newFile(t, "keyring", fmt.Sprintf("%s ann\n%s bob\n", certs["ann"].PublicKey(), certs["bob"].PublicKey()))
	for kind, security := range map[string]func(name, dir string) *zyre.Security{
		"secret": func(_, _ string) *zyre.Security { return &zyre.Security{Secret: "five random words make passphrases"} },
		"any":    func(_, _ string) *zyre.Security { return &zyre.Security{Allow: zyre.AllowAny} },
		"known":  func(_, dir string) *zyre.Security { return &zyre.Security{Known: filepath.Join(dir, "known")} },
		"authorize": func(_, _ string) *zyre.Security {
			return &zyre.Security{Authorize: func(zyre.Candidate) error { return nil }}
		},
		"keyring": func(name, _ string) *zyre.Security { return &zyre.Security{Cert: certs[name], Allow: keyring} },
		"roster":  func(name, _ string) *zyre.Security { return members.Config(name).Security },
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				isSecure := true
				secure := func(cfg *zyre.Config, opt *Options) {
					if isSecure {
						cfg.Security = security(cfg.Name, opt.Dir)
					}
					cfg.Discard = true
				}
				ann := addUser(t, lan, "ann", secure)
				bob := addUser(t, lan, "bob", secure)
				ann.awaitPresence("bob", true)
				bob.crash()
				sent := check.Must(check.Must(ann.chat().With("bob")).Say(t.Context(), "confidential"))
				bob.Start()
				member := map[string]string{"keyring": "ann", "roster": "ann"}[kind]
				check.Equal(t, "member", bob.awaitMessage(Said, sent.ID).From.Member, member)

				bob.Stop()
				isSecure = false
				bob.Start()
				check.Equal(t, "conversations on an open mesh", len(bob.chat().Conversations()), 1)
			})
		})
	}
}

func TestAGuestDoesNotHaveTheNameOfItsHost(t *testing.T) {
	long.ParallelIfQuick(t)
	members := meshtest.NewRoster(t, "", "ann", "host")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		secure := func(cfg *zyre.Config, _ *Options) { cfg.Security = members.Config(cfg.Name).Security }
		ann := addUser(t, lan, "ann", withoutDir, secure)
		host := addUser(t, lan, "host", withoutDir, secure)
		mia := check.Must(host.chat().core.Admit(strings.Repeat("a", 32), "Mia"))
		_, stop := mia.Watch()
		defer stop()
		guest := ann.awaitPresence("Mia", true)
		check.Equal(t, "member", guest.Member, "")
		check.Equal(t, "label", guest.String(), "~Mia (guest of ✓host)")

		private := check.Must(ann.chat().With(guest.ID))
		sent := check.Must(private.Say(t.Context(), "hello"))
		check.Equal(t, "delivery", ann.awaitMessage(Changed, sent.ID).Delivery, Delivered)
		reply := check.Must(mia.Post(t.Context(), mia.Messages(talk.Whispers, 1)[0].Conversation(), "hi"))
		got := ann.awaitMessage(Said, reply.ID)
		check.Equal(t, "author", got.From, guest)
		check.Equal(t, "conversation", got.Conversation, private)
	})
}

func TestAChatThatNobodyReadsKeepsReceiving(t *testing.T) {
	long.ParallelIfQuick(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addUser(t, lan, "ann", withoutDir)
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		program := meshtest.AddHost(lan, "program").Mesh.Node()
		check.Must(program.WaitGroup(ctx, "TEA", 1))
		for i := range maxEvents + 1 {
			check.NoError(t, program.Shout(ctx, "TEA", fmt.Append(nil, i)))
		}
		time.Sleep(time.Minute)
		check.Equal(t, "first event", ann.await("anything", func(Event) bool { return true }).Kind, Missed)
		check.Equal(t, "history", len(ann.room().History("", -1)), maxEvents+1)
		ann.awaitMessage(Said, check.Must(ann.room().Say(ctx, "caught up")).ID)
	})
}

func TestACloneStopsAndGetsANewIdentity(t *testing.T) {
	long.ParallelIfQuick(t)
	original := t.TempDir()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := addUser(t, lan, "ann", func(_ *zyre.Config, opt *Options) { opt.Dir = original })
		ann.Stop()
		copied := t.TempDir()
		check.NoError(t, os.CopyFS(copied, os.DirFS(original)))
		ann.Start()
		time.Sleep(time.Second)
		clone := addUser(t, lan, "clone", func(_ *zyre.Config, opt *Options) { opt.Dir = copied })
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		var last error
		for _, last = range clone.chat().Events(ctx) {
		}
		if !errors.Is(last, zyre.ErrClosed) || !errors.Is(last, talk.ErrCloned) {
			t.Fatalf("Events ended with %v", last)
		}
		clone.Stop()
		clone.Start()
		ann.awaitPresence("clone", true)
	})
}
