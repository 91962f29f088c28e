//go:build long

package talk

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/retention"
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

func TestOnlyAFurtherPieceOfAnOnlyCopyIsProgress(t *testing.T) {
	f := newFixture(t)
	file := File{SHA256: miaID + miaID, Size: 3 * filePiece}
	f.addOffer(record{Room: FirstRoom, File: file})
	bob := f.enter(bobID, "bob", version)
	for _, offset := range []int64{0, 0, 1, filePiece, 0, filePiece, file.Size + 1} {
		f.noteProgress(file.SHA256, offset, bob)
	}
	f.noteProgress(tomID+tomID, 2*filePiece, bob)
	check.Equal(t, "pieces", f.servedPieces.Load(), 2)
	f.noteCopy(fileRequest{SHA256: file.SHA256, Offset: file.Size + 1}, bob)
	check.Equal(t, "only copies after a request past the end", f.OnlyCopies(), 1)
	f.noteCopy(fileRequest{SHA256: file.SHA256, Offset: file.Size}, bob)
	f.noteProgress(file.SHA256, 2*filePiece, bob)
	check.Equal(t, "pieces once there is a copy", f.servedPieces.Load(), 2)
}

func TestAPrivateFileIsNotAcknowledgedToARoom(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ctx := t.Context()
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob")
		upload := check.Must(ann.seat().Stage("note", 6))
		check.Must(upload.Append(ctx, 0, strings.NewReader("secret")))
		check.Must(ann.seat().PostFile(ctx, Conversation{With: ann.seat().Self()}, upload))
		bob.must(bob.seat().Attach(ctx, FirstRoom, "guess", strings.NewReader("secret")))
		time.Sleep(3 * time.Second)
		check.Equal(t, "only copies", bob.current().OnlyCopies(), 1)
	})
}

func TestASlowSenderYieldsToANewFile(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		ann := addDesk(t, lan, "ann")
		bob := addDesk(t, lan, "bob", skipsSmallFiles)
		slow := addDesk(t, lan, "slow", skipsSmallFiles)
		lan.SetLink(slow.Host, ann.Host, zyretest.Link{Rate: 16000})
		slow.must(slow.seat().Attach(t.Context(), FirstRoom, "large", strings.NewReader(strings.Repeat("x", 1<<20))))
		large := slow.last(FirstRoom)
		time.Sleep(keptFilesTurn + 5*time.Second)
		ann.wantKept(bob.post("small"), true, false)
		ann.wantKept(large, false, false)
		time.Sleep(4 * keptFilesTurn)
		ann.wantKept(large, true, false)
	})
}
