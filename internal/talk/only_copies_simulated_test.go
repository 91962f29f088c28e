package talk

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/talk/retention"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestSmallFilesAreFetchedWithinTheUsersLimits(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		bob := addDesk(t, lan, "bob")
		frugal := addDesk(t, lan, "frugal", func(d *desk) { d.opt.Files.File = 99 })
		script := addDesk(t, lan, "script", func(d *desk) { d.stateless = true })
		small := bob.post("small")
		frugal.wantKept(small, false, false)
		script.wantKept(small, false, false)
		check.Equal(t, "only copies", bob.current().OnlyCopies(), 1)

		ann := addDesk(t, lan, "ann")
		for _, size := range []int{retention.MaxSmallFile + 1, retention.MaxSmallFile} {
			bob.must(bob.seat().Attach(t.Context(), FirstRoom, "large", strings.NewReader(strings.Repeat("x", size))))
			time.Sleep(5 * time.Second)
			ann.wantKept(bob.last(FirstRoom), size == retention.MaxSmallFile, false)
		}
		check.Equal(t, "only copies after ann has come", bob.current().OnlyCopies(), 1)
		bob.Stop()
		late := addDesk(t, lan, "late", func(d *desk) { d.opt.Files.File = 100 })
		time.Sleep(3 * time.Second)
		late.wantKept(small, true, false)
	})
}

func TestOnlyAnAcknowledgedCopyOutlastsLostMessages(t *testing.T) {
	f := newFixture(t)
	file := File{SHA256: miaID + miaID, Size: 9}
	f.addOffer(record{Room: FirstRoom, File: file})
	for lost, offset := range []int64{file.Size, 0} {
		f.offers[0].copies = copyState{}
		f.noteCopy(fileRequest{SHA256: file.SHA256, Offset: offset}, f.enter(bobID, "bob", version))
		check.Equal(t, "after the request", f.OnlyCopies(), 0)
		f.handle(&zyre.Event{Kind: zyre.Exit, Peer: bobID, Reason: zyre.ReasonExpired, Lost: 1})
		check.Equal(t, "after the loss", f.OnlyCopies(), lost)
	}
}

func TestAnEmptyRoomDoesNotEndTheWaitForOthers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		addDesk(t, lan, "ann", skipsSmallFiles)
		bob := addDesk(t, lan, "bob")
		for _, room := range []string{"empty", FirstRoom} {
			bob.must(bob.current().Join(room))
			bob.must(bob.seat().Attach(t.Context(), room, "file", strings.NewReader(room)))
			start := time.Now()
			bob.current().AwaitCopies(t.Context(), 3*time.Second)
			check.Equal(t, "waits after a file in "+room, time.Since(start) >= 3*time.Second, room == FirstRoom)
		}
	})
}
