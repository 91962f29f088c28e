package web

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/coder/websocket"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

// enough is a number of attempts that exceeds every rate limit, even on a slow machine.
const enough = 2000

func TestGuestsAreLimited(t *testing.T) {
	s := startServer(t)
	for i := range talk.MaxGuests {
		check.Must(s.chat.Admit(fmt.Sprintf("%032x", i), strconv.Itoa(i)))
	}
	invited(t, s).join("Mia").want(http.StatusUnprocessableEntity, "limit of 50 guests")
}

func TestRatesAreLimited(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	mia := b.open()
	visitor := invited(t, s)
	for want, try := range map[string]func(key string) string{
		"sending too fast": func(key string) string {
			return mia.ask(request{Do: "say", Conversation: office, Key: "text" + key, Text: key}).Error
		},
		"too many names":      func(key string) string { return mia.ask(request{Do: "rename", Text: key}).Error },
		"Too many requests":   func(string) string { return mia.ask(request{Do: "read"}).Error },
		"searching too fast":  func(string) string { return mia.ask(request{Do: "search"}).Error },
		"sent too many files": func(key string) string { return b.upload("@nobody", key, "a", "a").body },
		"people are joining":  func(string) string { return visitor.join("").body },
	} {
		mia.conn.CloseNow()
		mia = b.open() // an idle page would have timed out
		tries := 0
		for tries < enough && !strings.Contains(try(strconv.Itoa(tries)), want) {
			tries++
		}
		if tries == enough {
			t.Errorf("no refusal says %q", want)
		}
	}
}

func TestSizesAreLimited(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	reply := b.open().ask(request{Do: "say", Conversation: office, Key: "1", Text: strings.Repeat("\x01", talk.MaxText+1)})
	if !strings.Contains(reply.Error, "16000 bytes") || reply.Retry {
		t.Errorf("reply: %+v", reply)
	}

	conn := check.Must(net.Dial("tcp", s.address.String()))
	defer conn.Close()
	cookie := b.client.Jar.Cookies(check.Must(url.Parse(b.origin)))[0]
	fmt.Fprintf(conn, "POST /api/files HTTP/1.1\r\nHost: %s\r\nOrigin: %s\r\nCookie: %s\r\nContent-Length: %d\r\n\r\n",
		s.address, b.origin, cookie, s.chat.Limits().Upload+1)
	if status := check.Must(http.ReadResponse(bufio.NewReader(conn), nil)).StatusCode; status != http.StatusRequestEntityTooLarge {
		t.Errorf("a large upload gets %d", status)
	}
}

func TestPagesOfOneGuestAreLimited(t *testing.T) {
	b := joined(t, startServer(t), "Mia")
	for range maxPages {
		b.open()
	}
	conn, _, _ := b.dial(b.origin)
	if _, _, err := conn.Read(t.Context()); websocket.CloseStatus(err) != websocket.StatusTryAgainLater {
		t.Errorf("one more page: %v", err)
	}
}

func TestRefusedPagesDoNotStayOpen(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	b.open()
	g := onlyGuest(s)
	for g.pages.take() {
	}
	for g.refusedPages.take() { // as clients do that never answer the close frame
	}
	_, response, err := b.dial(b.origin) //nolint:bodyclose // Dial has closed it
	if err == nil || response.StatusCode != http.StatusTooManyRequests || !response.Close {
		t.Errorf("one more page: %v", err)
	}
	joined(t, s, "Tom").open()
}

func TestARefusedPageReleasesItsSlot(t *testing.T) {
	s := startServer(t)
	joined(t, s, "Mia")
	g := onlyGuest(s)
	returned := make(chan error, 1)
	refuser := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		returned <- g.refuseSocket(w, r, "too many tabs")
	}))
	defer refuser.Close()
	for i := range maxRefusedPages + 1 {
		conn, _, err := websocket.Dial(t.Context(), refuser.URL, nil) //nolint:bodyclose // Dial has closed it
		if err == nil {
			_, _, err = conn.Read(t.Context())
		}
		if refusal := <-returned; websocket.CloseStatus(err) != websocket.StatusTryAgainLater {
			t.Fatalf("after %d refused pages, the next gets no close frame: %v (the handler returned %v)", i, err, refusal)
		}
	}
}

func TestAnnouncementsOfOneGuestAreLimited(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	g := onlyGuest(s)
	announce := func() answer {
		return b.do("PUT", "/api/uploads/k", `{"files":[{"name":"a","size":1}]}`, "Origin", b.origin)
	}
	for g.announcing.take() {
	}
	announce().want(http.StatusTooManyRequests, "delayed")
	g.announcing.release()
	announce().want(http.StatusOK, "offsets")
	announce().want(http.StatusOK, "offsets")
}

func TestStrangersCannotLockOutGuests(t *testing.T) {
	s := startServer(t)
	mia := joined(t, s, "Mia").open()
	var strangers []net.Conn
	for range connectionLimits.Anonymous + 1 {
		conn := check.Must(net.Dial("tcp", s.address.String()))
		defer conn.Close()
		strangers = append(strangers, conn)
	}
	strangers[0].SetReadDeadline(time.Now().Add(headerTimeout / 2))
	if _, err := io.ReadAll(strangers[0]); err != nil {
		t.Errorf("the oldest anonymous connection was not closed: %v", err)
	}
	joined(t, s, "Tom").open()
	check.Equal(t, "error on the earlier page", mia.ask(request{Do: "read"}).Error, "")
}

func TestWordsOfASearchAreLimited(t *testing.T) {
	mia := joined(t, startServer(t), "Mia").open()
	check.Equal(t, "at the limit", mia.ask(request{Do: "search", Text: strings.Repeat("a ", 32)}).Error, "")
	check.Equal(t, "above it", mia.ask(request{Do: "search", Text: strings.Repeat("a ", 33)}).Error, "The query is too long: search for fewer words.")
}

// A deadlineRecorder counts the deadlines that are at least half of idleTimeout away.
type deadlineRecorder struct {
	*httptest.ResponseRecorder
	renewals int
}

func (r *deadlineRecorder) SetReadDeadline(at time.Time) error { return r.SetWriteDeadline(at) }

func (r *deadlineRecorder) SetWriteDeadline(at time.Time) error {
	if time.Until(at) > idleTimeout/2 {
		r.renewals++
	}
	return nil
}

func TestProgressRenewsTheDeadline(t *testing.T) {
	recorder := &deadlineRecorder{ResponseRecorder: httptest.NewRecorder()}
	w := idleTimeoutWriter{recorder}
	w.WriteHeader(http.StatusOK)
	w.Write(nil)
	check.Equal(t, "renewals by writing", recorder.renewals, 2)
	body := io.MultiReader(strings.NewReader("a"), iotest.ErrReader(io.ErrUnexpectedEOF))
	_, err := io.ReadAll(idleTimeoutReader{body: body, control: http.NewResponseController(w)})
	check.Equal(t, "renewals after reading", recorder.renewals, 4)
	check.Equal[error](t, "error", err, errInterrupted)
}

func TestAClosedPageFreesItsSlot(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	b.open().conn.CloseNow()
	zyretest.Wait(t, func() bool { return len(onlyGuest(s).pages) == 0 }, "the page still counts")
}
