package web

import (
	"archive/zip"
	"encoding/json"
	"fmt"
	"image"
	"image/jpeg"
	"image/png"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

// sendBatch offers files to the office, each of which contains its name.
func sendBatch(t *testing.T, seat *talk.Seat, names ...string) {
	t.Helper()
	var uploads []*talk.Upload
	for _, name := range names {
		u := check.Must(seat.Stage(name, int64(len(name))))
		check.Must(u.Append(t.Context(), 0, strings.NewReader(name)))
		uploads = append(uploads, u)
	}
	check.NoError(t, seat.Send(t.Context(), talk.Conversation{Room: "office"}, uploads...))
}

func lastBatch(s *Server) string { return "/api/batches/" + s.chat.Host().Messages("office", 1)[0].ID }

func TestBatchIsOneRowAndOneUnreadMessage(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	s.chat.Host().Say(t.Context(), "office", "before")
	sendBatch(t, s.chat.Host(), "a", "b")
	var names []string
	for i := range 101 {
		names = append(names, fmt.Sprintf("trip/%d", i))
	}
	sendBatch(t, s.chat.Host(), names...)
	mia := b.open()
	rows := mia.ask(request{Do: "read", Conversation: office, Order: 1 << 53, Before: 3, Fold: true})
	wantTexts(t, "rows", rows.Messages, "before, b, 100")
	check.Equal(t, "count", rows.Messages[2].Batch.Count, len(names))
	check.Equal(t, "messages without folding", len(mia.read(office)), 3+len(names))
	summary := mia.ask(request{Do: "summarize", Read: map[conversation]int64{office: 0}}).Summaries[office]
	check.Equal(t, "unread", summary.Unread, 3)
	check.Equal(t, "last batch", summary.Batch, rows.Messages[2].Batch.ID)

	var members []memberView
	json.Unmarshal([]byte(b.do("GET", lastBatch(s), "").body), &members)
	check.Equal(t, "members", len(members), len(names))
	check.Equal(t, "last member", members[100], memberView{ID: rows.Messages[2].ID, Name: "100", Path: "trip/100", Size: 8})
}

func TestSaveAll(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	peer, stop := startChat(t, "bob", "", s.chat.Node().Endpoints()[0])
	sendBatch(t, peer.Host(), "trip/a.txt", "trip/day 1/ü.txt", "trip/A.txt")
	zyretest.Wait(t, func() bool { return len(s.chat.Host().Messages("office", -1)) == 3 }, "the files are not offered")
	b.do("POST", lastBatch(s), "").want(http.StatusOK, `{"done":true}`)
	trip := lastBatch(s)
	sendBatch(t, peer.Host(), "trip/a.txt", "never fetched")
	zyretest.Wait(t, func() bool { return len(s.chat.Host().Messages("office", -1)) == 5 }, "the files are not offered")
	stop()
	zyretest.Wait(t, func() bool { return len(s.chat.Node().Peers()) == 0 }, "bob is still here")
	b.do("GET", lastBatch(s)+"/zip", "").want(http.StatusNotFound, "bob")

	archive := b.do("GET", trip+"/zip", "").want(http.StatusOK, "")
	check.Equal(t, "name", archive.Header.Get("Content-Disposition"), "attachment; filename=trip.zip")
	var entries []string
	for _, f := range check.Must(zip.NewReader(strings.NewReader(archive.body), int64(len(archive.body)))).File {
		check.Equal(t, "method", f.Method, zip.Deflate)
		entries = append(entries, f.Name+"="+string(check.Must(io.ReadAll(check.Must(f.Open())))))
	}
	check.Equal(t, "entries", strings.Join(entries, ", "), "trip/a.txt=trip/a.txt, trip/day 1/ü.txt=trip/day 1/ü.txt, trip/A (2).txt=trip/A.txt")
	allowOnly(onlyGuest(s).archives, 0)
	b.do("GET", trip+"/zip", "").want(http.StatusTooManyRequests, "many files")
}

func TestArchiveNames(t *testing.T) {
	names := entryNames{}
	for _, c := range [][2]string{
		{"a.txt", "a.txt"}, {"a (2).txt", "a (2).txt"}, {"A.TXT", "A (3).TXT"},
		{"d/x", "d/x"}, {"d/y", "d/y"}, {"d", "d (2)"}, {"a.txt/z", "a (4).txt/z"}, {"a.txt/y", "a (4).txt/y"},
		{"\u00fc", "\u00fc"}, {"u\u0308", "u\u0308 (2)"},
	} {
		check.Equal(t, c[0], names.unique(c[0]), c[1])
	}
	loose := archiveName([]talk.Message{{File: talk.File{Name: "trip/a"}}, {File: talk.File{Name: "trip2/b"}}})
	check.Equal(t, loose, strings.HasPrefix(loose, "files-"), true)
}

func TestWhisperedBatchIsOnlyForItsReceiver(t *testing.T) {
	s := startServer(t)
	bob := joined(t, s, "bob")
	page := bob.open()
	var picture strings.Builder
	png.Encode(&picture, image.NewGray(image.Rect(0, 0, 960, 20)))
	mia := joined(t, s, "Mia")
	mia.stageAll("k", "a.txt", "text", "b.png", picture.String())
	mia.finish("k", page.self.Conversation, "").want(http.StatusOK, "true")
	id := page.ask(request{Do: "search", Text: "b.png"}).Messages[0].ID
	eve := joined(t, s, "Eve")
	for path, want := range map[string]string{"/api/batches/" + id: "a.txt", "/api/batches/" + id + "/zip": "text", "/api/files/" + id + "/preview": ""} {
		bob.do("GET", path, "").want(http.StatusOK, want)
		eve.do("GET", path, "").want(http.StatusNotFound, "no such file")
	}
	preview := bob.do("GET", "/api/files/"+id+"/preview", "")
	check.Equal(t, "type", preview.Header.Get("Content-Type"), "image/jpeg")
	check.Equal(t, "width", check.Must(jpeg.DecodeConfig(strings.NewReader(preview.body))).Width, 480)
	text := page.ask(request{Do: "search", Text: "a.txt"}).Messages[0].ID
	bob.do("GET", "/api/files/"+text+"/preview", "").want(http.StatusNotFound, "no preview")
}
