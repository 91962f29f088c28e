package outbox

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var (
	ann   = model.Address{Node: zyre.ID{1}}
	mia   = model.Address{Node: ann.Node, Guest: "mia"}
	bob   = model.Address{Node: zyre.ID{2}}
	carol = model.Address{Node: zyre.ID{3}}
)

func whisper(from, to model.Address) *history.Entry {
	return &history.Entry{From: from, To: to}
}

func TestLimits(t *testing.T) {
	o := New()
	fits := func(from, to model.Address, count int, isOnline bool) bool {
		return o.CheckLimits(from, model.Who{Address: to}, count, isOnline) == nil
	}
	for range MaxWaiting - 1 {
		o.Begin(t.Context(), whisper(ann, bob))
	}
	check.Equal(t, "at the limit for one person", fits(ann, bob, 1, true), true)
	check.Equal(t, "over it", fits(ann, bob, 2, true), false)
	check.Equal(t, "from another seat", fits(mia, bob, MaxWaiting, false), true)
	for range MaxWaitingTotal - MaxWaiting {
		o.Begin(t.Context(), whisper(ann, model.Address{}))
	}
	check.Equal(t, "at the limit for all", fits(ann, carol, 1, false), true)
	check.Equal(t, "over it, for somebody offline", fits(ann, carol, 2, false), false)
	check.Equal(t, "over it, for somebody online", fits(ann, carol, MaxWaiting, true), true)
}

func TestOnlyTheDeletionsOfGuestsCount(t *testing.T) {
	for from, isCounted := range map[model.Address]bool{ann: false, mia: true} {
		o := New()
		deletion := whisper(from, bob)
		deletion.Deletes = model.Digest{1}
		o.Begin(t.Context(), deletion)
		check.Equal(t, "counted for "+from.ID(), o.CheckLimits(from, model.Who{Address: bob}, MaxWaiting, true) != nil, isCounted)
	}
}

func TestDeliveriesToOneNodeTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := New()
		hasTurn := func(d *Delivery) bool {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			d.AwaitTurn(ctx)
			return ctx.Err() == nil
		}
		first := o.Begin(t.Context(), whisper(ann, bob))
		second := o.Begin(t.Context(), whisper(mia, bob))
		other := o.Begin(t.Context(), whisper(ann, carol))
		check.Equal(t, "the first", hasTurn(first), true)
		check.Equal(t, "the second", hasTurn(second), false)
		check.Equal(t, "one to another node", hasTurn(other), true)
		first.End()
		check.Equal(t, "the second, after the first", hasTurn(second), true)
		second.End()
		other.End()
		check.Equal(t, "remembered nodes", len(o.lastCall), 0)
	})
}

func TestACanceledDeliveryWaitsUntilItIsSettled(t *testing.T) {
	o := New()
	e := whisper(ann, bob)
	d := o.Begin(t.Context(), e)
	other := o.Begin(t.Context(), whisper(ann, carol))
	o.CancelFor(bob.Node)
	check.Equal(t, "cause", context.Cause(d.Context()), ErrGone)
	check.Equal(t, "the delivery to another node", other.Context().Err(), nil)
	check.Equal(t, "waiting after the cancellation", o.IsWaiting(e), true)
	settled := o.Settled()
	o.Settle(e)
	<-settled
	check.Equal(t, "waiting after Settle", o.IsWaiting(e), false)
}

func TestErasingALetterRemovesItsText(t *testing.T) {
	mesh := check.Must(service.Attach(zyretest.Start(t, zyre.Config{}), service.Options{}))
	defer mesh.Close(t.Context())
	o := New()
	dir := t.TempDir()
	check.Must(o.OpenBox(mesh, filepath.Join(dir, "letters.db")))
	defer o.CloseBox(t.Context())
	isOnDisk := func() bool {
		return slices.ContainsFunc(check.Must(os.ReadDir(dir)), func(file os.DirEntry) bool {
			text, _ := os.ReadFile(filepath.Join(dir, file.Name())) // Windows refuses to read a lock file
			return bytes.Contains(text, []byte("regretted"))
		})
	}
	o.EraseLater(check.Must(o.Post(t.Context(), letters.Letter{To: bob.Node, Service: "chat", Body: []byte("regretted")})))
	check.Equal(t, "on disk before", isOnDisk(), true)
	check.Equal(t, "erased", check.Must(o.EraseLetters(t.Context(), new(sync.Mutex))), true)
	check.Equal(t, "on disk afterwards", isOnDisk(), false)
	check.Equal(t, "still scheduled", len(o.Unerased()), 0)
}
