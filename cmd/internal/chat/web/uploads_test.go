package web

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A video with a location, and the same video without it.
const (
	locatedVideo = "\x00\x00\x00\x0cftypisom\x00\x00\x00\x12loci48.85 2.29"
	cleanVideo   = "\x00\x00\x00\x0cftypisom\x00\x00\x00\x12free\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00"
	rawPhoto     = "FUJIFILMCCD-RAW 0201" // its location cannot be removed
)

func (b *browser) change(method, path, body string) answer {
	b.t.Helper()
	return b.do(method, path, body, "Origin", b.origin)
}

func (b *browser) announce(key string, files ...fileSpec) answer {
	b.t.Helper()
	return b.change("PUT", "/api/uploads/"+key, string(check.Must(json.Marshal(map[string][]fileSpec{"files": files}))))
}

func (b *browser) appendTo(key string, index, offset int, content string) answer {
	b.t.Helper()
	return b.change("PATCH", fmt.Sprintf("/api/uploads/%s/%d?offset=%d", key, index, offset), content)
}

func (b *browser) finish(key string, to conversation, policy locationPolicy) answer {
	b.t.Helper()
	query := url.Values{"conversation": {string(to)}, "location": {string(policy)}}
	return b.change("POST", "/api/uploads/"+key+"/send?"+query.Encode(), "")
}

// stageAll uploads files, given as pairs of a name and a content.
func (b *browser) stageAll(key string, files ...string) {
	b.t.Helper()
	var specs []fileSpec
	for i := 0; i < len(files); i += 2 {
		specs = append(specs, fileSpec{Name: files[i], Size: int64(len(files[i+1]))})
	}
	b.announce(key, specs...).want(http.StatusOK, "offsets")
	for i := range specs {
		b.appendTo(key, i, 0, files[2*i+1]).want(http.StatusOK, "")
	}
}

// lastFile returns the content of the newest file in the office.
func (b *browser) lastFile(s *Server) string {
	return b.do("GET", "/api/files/"+s.chat.Host().Messages("office", 1)[0].ID, "").body
}

// startAppend sends the start of a request for the first file, and leaves its connection open.
func (b *browser) startAppend(s *Server, key string, length int, start string) net.Conn {
	conn := check.Must(net.Dial("tcp", s.address.String()))
	b.t.Cleanup(func() { conn.Close() })
	cookie := b.client.Jar.Cookies(check.Must(url.Parse(b.origin)))[0]
	fmt.Fprintf(conn, "PATCH /api/uploads/%s/0?offset=0 HTTP/1.1\r\nHost: %s\r\nOrigin: %s\r\nCookie: %s\r\nContent-Length: %d\r\n\r\n%s",
		key, s.address, b.origin, cookie, length, start)
	return conn
}

func TestUploadResumesAndIsSentOnce(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	files := []fileSpec{{Name: "trip/empty", Size: 0}, {Name: "trip/a.txt", Size: 6}}
	b.announce("k", files...).want(http.StatusOK, `{"offsets":[0,0]}`)
	b.appendTo("k", 1, 0, "abcde").want(http.StatusOK, "")
	b.announce("k", files...).want(http.StatusOK, `{"offsets":[0,5]}`)
	b.announce("k", files[1]).want(http.StatusUnprocessableEntity, "other files")
	b.do("GET", "/api/uploads/k", "").want(http.StatusOK, `{"offsets":[0,5]}`)
	b.finish("k", office, "").want(http.StatusConflict, "incomplete")
	b.appendTo("k", 1, 4, "ef").want(http.StatusConflict, "offset 5")
	b.appendTo("k", 1, 5, "fg").want(http.StatusRequestEntityTooLarge, "larger than announced")
	for _, bad := range [][2]int{{-1, 0}, {2, 0}, {1, -1}} {
		b.appendTo("k", bad[0], bad[1], "").want(http.StatusBadRequest, "")
	}
	joined(t, s, "Eve").appendTo("k", 1, 5, "x").want(http.StatusNotFound, "expired")
	b.appendTo("k", 1, 5, "f").want(http.StatusOK, "")
	b.finish("k", inRoom("elsewhere"), "").want(http.StatusUnprocessableEntity, "")
	for range 2 {
		b.finish("k", office, "").want(http.StatusOK, `{"sent":true}`)
	}
	b.announce("k", files...).want(http.StatusOK, `{"sent":true}`)
	sent := s.chat.Host().Messages("office", -1)
	check.Equal(t, "messages", len(sent), 2)
	check.Equal(t, "path", sent[1].File.Name, "trip/a.txt")
	check.Equal(t, "content", b.lastFile(s), "abcdef")
}

func TestResumingInterruptsAStalledRequest(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	b.announce("k", fileSpec{Name: "a", Size: 6})
	stalled := b.startAppend(s, "k", 6, "abc")
	zyretest.Wait(t, func() bool { return strings.Contains(b.announce("k", fileSpec{Name: "a", Size: 6}).body, "[3]") }, "nothing has arrived")
	stalled.SetReadDeadline(time.Now().Add(idleTimeout / 2))
	b.appendTo("k", 0, 3, "def").want(http.StatusOK, "")
	check.Equal(t, "stalled request", check.Must(http.ReadResponse(bufio.NewReader(stalled), nil)).StatusCode, http.StatusTooManyRequests)
	b.finish("k", office, "").want(http.StatusOK, "true")
	check.Equal(t, "content", b.lastFile(s), "abcdef")
}

func TestAnnouncementsAreChecked(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	b.announce("k").want(http.StatusBadRequest, "")
	b.announce(strings.Repeat("k", maxKeySize+1), fileSpec{Name: "a", Size: 1}).want(http.StatusBadRequest, "")
	b.announce("k", fileSpec{Name: "a", Size: -1}).want(http.StatusUnprocessableEntity, "negative")
	b.announce("k", make([]fileSpec, talk.MaxBatch+1)...).want(http.StatusRequestEntityTooLarge, "1000 files")
	b.announce("k", fileSpec{Name: "a", Size: 1}, fileSpec{Name: "b", Size: 4<<30 + 1}).want(http.StatusRequestEntityTooLarge, "4 GiB")
	b.do("GET", "/api/uploads/k", "").want(http.StatusNotFound, "")
	// This fits only if the rejected announcements have left nothing staged.
	b.announce(strings.Repeat("k", maxKeySize), make([]fileSpec, talk.MaxBatch)...).want(http.StatusOK, "offsets")

	b.announce("next", fileSpec{Name: "a", Size: 1}).want(http.StatusInsufficientStorage, "1000 files")
	ts := &onlyGuest(s).transfers
	ts.mu.Lock()
	for _, abandoned := range ts.byKey {
		abandoned.idleSince = time.Now().Add(-abandonedAfter)
	}
	ts.mu.Unlock()
	b.announce("next", fileSpec{Name: "a", Size: 1}).want(http.StatusOK, "[0]")
	check.Equal(t, "a transfer with a request is abandoned", isAbandoned("", &transfer{requests: 1}), false)
}

func TestCanceledUploadReleasesItsFiles(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	b.stageAll("k", "a", "content")
	b.stageAll("other", "b", "content")
	g := onlyGuest(s)
	var id string
	g.transfers.use(g.seat, "k", func(t *transfer) error {
		id = t.uploads[0].ID()
		return nil
	})
	b.change("DELETE", "/api/uploads/k", "").want(http.StatusOK, "")
	_, isStaged := g.seat.Upload(id)
	check.Equal(t, "is staged", isStaged, false)
	b.finish("k", office, "").want(http.StatusNotFound, "canceled")
	b.finish("other", office, "").want(http.StatusOK, "true")
}

func TestUploadRateLimits(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	g := onlyGuest(s)
	allowOnly(g.files, 3)
	allowOnly(g.volume, 2) // of 4 KiB each
	b.announce("k", fileSpec{Name: "a", Size: 9000}, fileSpec{Name: "b", Size: 1}).want(http.StatusOK, "")
	b.announce("two more", fileSpec{Name: "a", Size: 1}, fileSpec{Name: "b", Size: 1}).want(http.StatusTooManyRequests, "many files")
	b.appendTo("k", 0, 0, strings.Repeat("x", 8191)).want(http.StatusOK, "")
	b.appendTo("k", 0, 8191, "x").want(http.StatusOK, "")
	b.appendTo("k", 0, 8192, "x").want(http.StatusTooManyRequests, "many files")
	b.announce("one more", fileSpec{Name: "a", Size: 1}).want(http.StatusTooManyRequests, "many files")

	allowOnly(g.messages, 0)
	b.finish("k", office, "").want(http.StatusTooManyRequests, "many files")

	host := newGuest(s.chat.Host())
	allowOnly(host.uploads, 0)
	allowOnly(host.volume, 0)
	check.Equal(t, "the host is limited", host.admit([]fileSpec{{Name: "a", Size: 1}}) != nil || !host.hasVolume(), false)
}

func TestLocationIsRemovedUnlessKept(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	for policy, want := range map[locationPolicy]string{"": cleanVideo, "typo": cleanVideo, tryRemoving: cleanVideo, keepLocation: locatedVideo} {
		key := "k" + string(policy)
		b.stageAll(key, "a.mp4", locatedVideo)
		b.finish(key, office, policy).want(http.StatusOK, `{"sent":true}`)
		check.Equal(t, key, b.lastFile(s), want)
		b.do("POST", "/api/files?conversation=%23office&key=once"+key+"&location="+string(policy), locatedVideo).want(http.StatusOK, "")
		check.Equal(t, key+" in one request", b.lastFile(s), want)
	}
}

func TestRemainingLocationIsReported(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	b.stageAll("k", "a.raf", rawPhoto, "b.mp4", locatedVideo)
	b.finish("k", office, "").want(http.StatusOK, `{"sent":false,"located":["a.raf"]}`)
	check.Equal(t, "messages", len(s.chat.Host().Messages("office", -1)), 0)
	b.finish("k", office, tryRemoving).want(http.StatusOK, `"sent":true`)
	check.Equal(t, "the other file", b.lastFile(s), cleanVideo)
	check.Equal(t, "header", b.upload(office, "1", "a.raf", rawPhoto).Header.Get("Zyre-Location"), "may-remain")
	check.Equal(t, "header for a video", b.upload(office, "2", "b.mp4", locatedVideo).Header.Get("Zyre-Location"), "")
}

func TestOversizedAppendIsRejectedBeforeItsBody(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	b.announce("k", fileSpec{Name: "a", Size: 1 << 20})
	response := check.Must(http.ReadResponse(bufio.NewReader(b.startAppend(s, "k", 1<<20+1, "")), nil))
	check.Equal(t, string(check.Must(io.ReadAll(response.Body))), response.StatusCode, http.StatusRequestEntityTooLarge)
}

func TestRetriesDoNotRestartATransfer(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	g := onlyGuest(s)
	b.stageAll("k", "a", "content")
	check.Equal(t, "error of a concurrent start", g.transfers.start(g.seat, "k", []fileSpec{{Name: "a", Size: 7}}), nil)
	b.do("GET", "/api/uploads/k", "").want(http.StatusOK, "[7]")
	g.once("k", func() error {
		b.announce("k", fileSpec{Name: "a", Size: 7}).want(http.StatusTooManyRequests, "still being sent")
		return errLocationRemains
	})
	allowOnly(g.queries, 0)
	b.announce("k", fileSpec{Name: "a", Size: 7}).want(http.StatusTooManyRequests, "many files")
	b.do("GET", "/api/uploads/k", "").want(http.StatusTooManyRequests, "many files")
	b.do("GET", "/api/batches/0", "").want(http.StatusTooManyRequests, "many files")
}

func TestARefusalSaysHowManyFilesWouldFit(t *testing.T) {
	b := joined(t, startServer(t), "Mia")
	b.announce("first", make([]fileSpec, talk.MaxBatch-1)...).want(http.StatusOK, "offsets")
	b.announce("k", make([]fileSpec, 2)...).want(http.StatusInsufficientStorage, "Only 1 of the 2 files would fit: not enough space")
	b.announce("last", fileSpec{}).want(http.StatusOK, "offsets")
	b.announce("k", make([]fileSpec, 2)...).want(http.StatusInsufficientStorage, "Not enough space")
}
