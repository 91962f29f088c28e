//go:build long

package web

import (
	"archive/zip"
	"context"
	"io/fs"
	"net/http"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestOnlyTheWindowGetsTheEarlierHistory(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	dir := t.TempDir()
	open, stop := startChat(t, "ann", dir)
	tom := check.Must(open.Admit(strings.Repeat("b", 32), "Tom"))
	check.NoError(t, tom.Whisper(ctx, open.Host().Self(), "one"))
	check.NoError(t, tom.Whisper(ctx, open.Host().Self(), "two"))
	check.NoError(t, open.Host().Say(ctx, "office", "alarm\ncode"))
	check.NoError(t, open.Host().Attach(ctx, "office", "alarm.txt", strings.NewReader("4471")))
	stop()
	cfg := zyre.Config{Interface: "lo", BeaconPort: -1, Security: &zyre.Security{Secret: "one"}}
	chat := check.Must(talk.Start(ctx, cfg, talk.Options{Dir: dir}))
	t.Cleanup(func() { chat.Close(context.Background()) })
	s := serve(t, chat, Options{})
	w, _ := startWindow(t, s)
	ann := openWindow(t, w)
	messages := ann.read(office)
	wantTexts(t, "the window", messages, "alarm\ncode, alarm.txt")
	wantTexts(t, "its search", ann.must("search", "code").Messages, "alarm\ncode")
	file := messages[1]
	archivePath := "/api/earlier/" + file.Earlier + "/zip"

	for name, b := range map[string]*browser{"guest": joined(t, s, "Mia"), "phone": linked(t, s, ann)} {
		p := b.open()
		wantTexts(t, name+" reads", p.read(office), "")
		wantTexts(t, name+" searches", p.must("search", "alarm").Messages, "")
		wantTexts(t, name+" locates", p.ask(request{Do: "locate", Message: file.ID}).Messages, "")
		for _, route := range []string{"files/ID", "files/ID/preview", "batches/ID", "batches/ID/zip"} {
			b.do("GET", "/api/"+strings.Replace(route, "ID", file.ID, 1), "").want(http.StatusNotFound, "no such file")
		}
		b.do("GET", archivePath, "").want(http.StatusForbidden, "Only the host")
	}

	first := chat.Earlier().UnreadMessages(talk.Whispers)[0]
	inRoom("office").markRead(chat.Earlier(), 0)
	check.Equal(t, "unread in another conversation", chat.Earlier().Unread(talk.Whispers), 2)
	conversationOf(first).markRead(chat.Earlier(), first.Order)
	check.Equal(t, "unread after the first is seen", chat.Earlier().Unread(talk.Whispers), 0)

	own := visitWindow(t, w)
	own.do("GET", "/api/files/"+file.ID+"?auth="+w.keys.Link, "").want(http.StatusOK, "4471")
	body := own.do("GET", archivePath+"?auth="+w.keys.Link, "").want(http.StatusOK, "[#office] ann: alarm\n    code (not delivered)\n").body
	archive := check.Must(zip.NewReader(strings.NewReader(body), int64(len(body))))
	check.Equal(t, "the saved file", string(check.Must(fs.ReadFile(archive, "files/alarm.txt"))), "4471")

	check.Equal(t, "offers to shorten it", ann.must("countExpiring", "1d").EarlierCount != nil, true)
	ann.must("keep", "1d")
	check.Equal(t, "without consent", w.view().Histories[0].Keep, "30 days")
	ann.ask(request{Do: "keep", Text: "1d", Confirmed: true})
	check.Equal(t, "with consent", w.view().Histories[0].Keep, "1 day")
	ann.must("deleteEarlier", file.Earlier)
	wantTexts(t, "after the deletion", ann.read(office), "")
	own.do("GET", archivePath+"?auth="+w.keys.Link, "").want(http.StatusNotFound, "")
}

func TestTheTranscriptMarksWhatIsPrivateOrMissing(t *testing.T) {
	m := talk.Message{Room: talk.Whispers, From: talk.Who{Name: "bob"}, File: talk.File{Name: "a.txt"}, State: talk.Failed}
	_, line, _ := strings.Cut(transcriptLine(m, ""), "[")
	check.Equal(t, "line", line, "private: bob] bob: <a.txt, not stored> (not delivered)\n")
}

func TestABatchShowsTheFailureOfAnyFile(t *testing.T) {
	batch := talk.Batch{ID: "a"}
	folded := fold([]talk.Message{{State: talk.Failed}, {}, {Batch: batch, State: talk.Failed}, {Batch: batch}})
	check.Equal(t, "another message", folded[1].State, "")
	check.Equal(t, "the batch", folded[2].State, talk.Failed)
}
