package chat

import (
	"os"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func encrypted(cfg *zyre.Config, _ *Options) { cfg.Security = &zyre.Security{Allow: zyre.AllowAny} }

func withID(id zyre.ID) func(*zyre.Config, *Options) {
	return func(cfg *zyre.Config, _ *Options) { cfg.ID = id }
}

func (u *user) restart() {
	u.Stop()
	u.Start()
	u.chat()
	time.Sleep(5 * time.Second)
}

func TestAnIDReachesOnlyItsKey(t *testing.T) {
	for name, storage := range map[string]func(*zyre.Config, *Options){"with Dir": encrypted, "without Dir": withoutDir} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				ctx := t.Context()
				ann := addUser(t, lan, "ann", encrypted, storage)
				bob := addUser(t, lan, "bob", encrypted)
				node := bob.chat().Node().ID()
				id := ann.awaitPresence("bob", true).ID
				check.Equal(t, "the ID is that of the node", id == node.String(), name == "with Dir")
				check.Equal(t, "the author's ID", ann.awaitMessage(Said, check.Must(bob.room().Say(ctx, "hi")).ID).From.ID, id)
				private := check.Must(ann.chat().With(id))
				check.Equal(t, "the conversation for the ID of the node", check.Must(ann.chat().With(node.String())), private)
				bob.Stop()
				ann.awaitPresence("bob", false)
				queued := check.Must(private.SendFile(ctx, newFile(t, "code", "8812")))

				eve := addUser(t, lan, "eve", encrypted, withID(node))
				other := ann.awaitPresence("eve", true).ID
				check.Equal(t, "the other author's ID", ann.awaitMessage(Said, check.Must(eve.room().Say(ctx, "it is me")).ID).From.ID, other)
				wantErrorText(t, errorOf(ann.chat().With(id)), "more than one key")
				wantErrorText(t, errorOf(ann.chat().With(node.String())), "more than one key")
				wantErrorText(t, errorOf(private.Say(ctx, "for bob")), "another key")
				check.Must(check.Must(ann.chat().With(other)).Say(ctx, "for eve"))
				ann.restart()
				wantErrorText(t, errorOf(ann.chat().With(id)), "more than one key")
				if name == "without Dir" {
					return // the queue was lost
				}
				wantTexts(t, check.Must(eve.chat().With("ann")).History("", -1), "for eve")

				eve.Stop()
				bob.Start()
				bob.awaitMessage(Said, queued.ID)
				check.Equal(t, "the file", bob.fetch(queued.ID), "8812")
				check.Equal(t, "the conversation after bob's return", check.Must(ann.chat().With(id)).ID, private.ID)
			})
		})
	}
}

func TestTheIDsOfHostsAndGuestsAreNotConfused(t *testing.T) {
	t.Parallel()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		const digits = "0123456789abcdef0123456789abcdef"
		ann := addUser(t, lan, "ann")
		bob := addUser(t, lan, "bob")
		check.Must(bob.chat().core.Admit(digits, "Mia"))
		time.Sleep(5 * time.Second)
		wantErrorText(t, errorOf(ann.chat().With(digits)), "no online or offline user")
		eve := addUser(t, lan, "eve", withID(check.Must(zyre.ParseID(digits))))
		check.Must(eve.chat().core.Admit(digits, "Tom"))
		time.Sleep(5 * time.Second)
		people := ann.chat().People()
		check.Equal(t, "people", len(people), 4)
		for _, p := range people {
			check.Equal(t, "whom the ID of "+p.Name+" reaches", check.Must(ann.chat().With(p.ID)).People()[0].Name, p.Name)
		}
		_, err := ann.chat().seat.Find(digits) // as in zyre chat
		wantErrorText(t, err, people[slices.IndexFunc(people, func(p Person) bool { return p.Name == "Mia" })].ID)
	})
}

func TestOwnMessagesAreOwnAfterARestore(t *testing.T) {
	t.Parallel()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ctx := t.Context()
		ann := addUser(t, lan, "ann")
		bob := addUser(t, lan, "bob")
		dir := ann.chat().core.Dir()
		check.Must(ann.room().Say(ctx, "before"))
		ann.Stop()
		backup := t.TempDir()
		check.NoError(t, os.CopyFS(backup, os.DirFS(dir)))
		ann.Start()
		later := check.Must(ann.room().SendFile(ctx, newFile(t, "plan", "the plan")))
		time.Sleep(5 * time.Second)
		check.Equal(t, "bob's copy", bob.fetch(later.ID), "the plan")
		ann.Stop()
		check.NoError(t, os.RemoveAll(dir))
		check.NoError(t, os.CopyFS(dir, os.DirFS(backup)))
		ann.Start()

		restored := ann.awaitMessage(Synced, later.ID)
		check.Equal(t, "Own", restored.Own, true)
		check.Equal(t, "Relayed", restored.Relayed, false)
		check.Equal(t, "unread messages", ann.chat().core.Host().Unread("TEA"), 0)
		check.Equal(t, "the attachment", ann.fetch(later.ID), "the plan")
		check.NoError(t, ann.chat().Delete(ctx, later.ID))
		bob.awaitMessage(Deleted, later.ID)
	})
}
