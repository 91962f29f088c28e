package talk

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/outbox"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestADownloadSurvivesAFullStore(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		bob.current().files.SetQuota(10)
		for i := range 4 {
			bob.attach("own", fmt.Sprint("b", i))
		}
		bob.wantFile(ann.attach("new", "123"), "123")
		check.Equal(t, "stored bytes", storedBytes(bob.current().files), 9)
	})
}

func TestAGuestsFilesSurviveAFullStore(t *testing.T) {
	f := newFixture(t)
	f.files.SetQuota(10)
	for i := range 5 {
		f.must(f.host.Attach(t.Context(), FirstRoom, "old", strings.NewReader(fmt.Sprint("a", i))))
	}
	mia := f.admit(miaID, "Mia")
	f.must(mia.Send(t.Context(), Conversation{Room: FirstRoom}, f.staged(mia, "m", "m"), f.staged(mia, "n", "n")))
	for _, m := range f.host.Messages(FirstRoom, -1)[5:] {
		check.Equal(t, m.File.Name+" is stored", f.files.Exists(m.File.SHA256), true)
	}
	check.Equal(t, "stored bytes", storedBytes(f.files), 10)
}

func TestTheHostCannotStageMoreThanTheStoreKeeps(t *testing.T) {
	f := newFixture(t)
	f.files.SetQuota(10)
	for _, size := range []int64{6, 4} {
		_, err := f.StageLocal("a", size)
		f.must(err)
	}
	_, err := f.StageLocal("a", 1)
	check.Equal(t, "is ErrNoSpace", errors.Is(err, ErrNoSpace), true)
	check.Equal(t, "error", fmt.Sprint(err), "not enough space: send up to 10 bytes at a time, or use zyre publish")
}

func TestAWhisperedBatchIsSentWholeOrNotAtAll(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		ann.whisper("bob", "hi")
		bob.Stop()
		c := ann.current()
		c.mu.Lock()
		for range outbox.MaxWaiting - 1 {
			c.outbox.Begin(c.ctx, &entry{From: c.host.address(), To: bob.seat().address()}).End()
		}
		c.mu.Unlock()
		to, err := ann.seat().Find("bob")
		ann.must(err)
		a, err := c.StageLocal("a", 0)
		ann.must(err)
		b, err := c.StageLocal("b", 0)
		ann.must(err)
		check.Equal(t, "error", fmt.Sprint(ann.seat().Send(t.Context(), Conversation{With: to[0].Who}, a, b)),
			"999 of your whispers to bob are undelivered, and the limit is 1000: wait until some have arrived, or cancel them")
		check.Equal(t, "both are staged", isStaged(a) && isStaged(b), true)
		ann.must(ann.seat().Send(t.Context(), Conversation{With: to[0].Who}, a))
	})
}
