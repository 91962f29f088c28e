//go:build long

package web

import (
	"net/http"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOnlyTheAuthorAndTheHostDelete(t *testing.T) {
	chat, _ := startChat(t, "ann", t.TempDir())
	s := serve(t, chat, Options{})
	w, _ := startWindow(t, s)
	ann := openWindow(t, w)
	phone := linked(t, s, ann).open()
	mia := joined(t, s, "Mia").open()
	tom := joined(t, s, "Tom").open()
	for _, c := range []struct {
		name            string
		author, deleter *page
		isAllowed       bool
	}{
		{"guest, own", mia, mia, true},
		{"guest, other guest's", mia, tom, false},
		{"guest, host's", ann, mia, false},
		{"host, guest's", mia, ann, true},
		{"host, phone's", phone, ann, true},
		{"phone, own", phone, phone, true},
		{"phone, guest's", mia, phone, false},
	} {
		c.author.say(office, c.name)
		id := s.chat.Host().Messages("office", 1)[0].ID
		c.deleter.read(office)
		check.Equal(t, c.name+": is offered", c.deleter.pushed[len(c.deleter.pushed)-1].CanDelete, c.isAllowed)
		check.Equal(t, c.name+": succeeds", c.deleter.ask(request{Do: "delete", Message: id}).Error == "", c.isAllowed)
		for _, p := range []*page{ann, phone, mia, tom} {
			check.Equal(t, c.name+": is gone", len(p.ask(request{Do: "locate", Message: id}).Messages) == 0, c.isAllowed)
		}
	}
	check.Equal(t, "unknown ID", mia.ask(request{Do: "delete", Message: "x"}).Error, "That message no longer exists.")
}

func TestDeletingABatchLeavesNoFileForBrowsers(t *testing.T) {
	chat, _ := startChat(t, "ann", t.TempDir())
	s := serve(t, chat, Options{})
	w, _ := startWindow(t, s)
	b := joined(t, s, "Mia")
	mia := b.open()
	sendBatch(t, s.chat.Host(), "a", "b", "c")
	sendBatch(t, s.chat.Host(), "d", "e")
	files := mia.read(office)
	path := "/api/files/" + files[0].ID
	check.Equal(t, "caching", b.do("GET", path, "").want(http.StatusOK, "").Header.Get("Cache-Control"), "no-store")
	check.Equal(t, "error", openWindow(t, w).ask(request{Do: "delete", Message: files[1].ID}).Error, "")
	mia.await(func(f frame) bool { return f.Purge && f.Stale })
	wantTexts(t, "remaining", mia.read(office), "d, e")
	b.do("GET", path, "").want(http.StatusNotFound, "no such file")
}
