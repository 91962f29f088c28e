package web

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/time/rate"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// onlyGuest returns the state of the one guest who has sent a request.
func onlyGuest(s *Server) *guest {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range s.guests {
		return g
	}
	return nil
}

// allowOnly leaves a limiter with n tokens, and stops it from refilling.
func allowOnly(l *rate.Limiter, n int) {
	l.SetLimit(rate.Every(24 * time.Hour))
	l.SetBurst(n)
}

func TestOnceValidatesKeys(t *testing.T) {
	g := newGuest(nil)
	for size, want := range map[int]error{0: errUnreadable, 1: nil, 64: nil, 65: errUnreadable} {
		check.Equal(t, fmt.Sprint(size, " bytes"), g.once(strings.Repeat("k", size), func() error { return nil }), want)
	}
}

func TestOnceRetriesOnlyFailuresAndForgottenKeys(t *testing.T) {
	g := newGuest(nil)
	calls := 0
	count := func() error {
		calls++
		return nil
	}
	failure := errors.New("failure")
	err := g.once("0", func() error {
		check.Equal(t, "status during the first attempt", g.once("0", count).(refusal).status, http.StatusTooManyRequests)
		return failure
	})
	check.Equal(t, "first attempt", err, failure)
	for i := range 501 {
		g.once(strconv.Itoa(i), count)
	}
	g.once("1", count)
	check.Equal(t, "calls after a remembered key", calls, 501)
	g.once("0", count)
	check.Equal(t, "calls after a forgotten key", calls, 502)
	check.Equal(t, "keys in progress", len(g.sending), 0)
}

func TestRateLimitsOfAGuest(t *testing.T) {
	g := newGuest(nil)
	for i, tt := range []struct {
		limiter  *rate.Limiter
		burst    int
		interval time.Duration
	}{
		{g.renames, 5, time.Minute},
		{g.messages, 60, 500 * time.Millisecond},
		{g.newPages, 30, time.Second},
		{g.queries, 100, 100 * time.Millisecond},
		{g.searches, 20, time.Second},
		{g.archives, 20, 5 * time.Second},
		{g.files, 2000, 500 * time.Millisecond},
		{g.fetches, 1200, 50 * time.Millisecond},
		{g.uploads, 60, 2 * time.Second},
		{g.volume, 4 << 20, time.Millisecond},
	} {
		if tt.limiter.Burst() != tt.burst || tt.limiter.Limit() != rate.Every(tt.interval) {
			t.Errorf("limiter %d allows %d, and then %v per second", i, tt.limiter.Burst(), tt.limiter.Limit())
		}
	}
}

func TestRateLimitsApplyAcrossPagesAndRequests(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	g := onlyGuest(s)
	for _, l := range []*rate.Limiter{g.newPages, g.fetches, g.messages, g.queries} {
		allowOnly(l, 1)
	}
	allowOnly(g.volume, 256) // 1 MiB
	mia := b.open()
	conn, _, _ := b.dial(b.origin)
	if _, _, err := conn.Read(t.Context()); err == nil || !strings.Contains(err.Error(), "reconnecting too often") {
		t.Errorf("second page: %v", err)
	}
	b.do("GET", "/api/files/0", "").want(http.StatusNotFound, "no such file")
	b.do("POST", "/api/files/0", "").want(http.StatusTooManyRequests, "many files")
	mebibyte := strings.Repeat("x", 1<<20)
	b.upload(office, "first", "a", mebibyte).want(http.StatusOK, "")
	check.Equal(t, "volume was used up", g.volume.Allow(), false)
	check.Equal(t, "status over the volume", s.explain(s.serveUpload(nil, uploadRequest(1<<20), g)).status, http.StatusTooManyRequests)
	mia.say(office, "allowed")
	check.Equal(t, "second message is retried", mia.ask(request{Do: "say", Conversation: office, Key: "2"}).Retry, true)
	check.Equal(t, "first query is retried", mia.ask(request{Do: "read"}).Retry, false)
	check.Equal(t, "second query is retried", mia.ask(request{Do: "summarize"}).Retry, true)
}

// uploadRequest returns an upload that claims a length.
func uploadRequest(length int64) *http.Request {
	r := check.Must(http.NewRequest("POST", "/api/files?key=claimed", nil))
	r.ContentLength = length
	return r
}

func TestAnUploadMustStateAnAllowedLength(t *testing.T) {
	s := startServer(t)
	joined(t, s, "Mia")
	g := onlyGuest(s)
	allowOnly(g.uploads, 0) // stops an allowed upload after the check of its length
	for length, want := range map[int64]int{
		-1: http.StatusLengthRequired, 0: http.StatusTooManyRequests,
		4 << 30: http.StatusTooManyRequests, 4<<30 + 1: http.StatusRequestEntityTooLarge,
	} {
		check.Equal(t, fmt.Sprint(length), s.explain(s.serveUpload(nil, uploadRequest(length), g)).status, want)
	}
}

func TestJoinValidatesItsForm(t *testing.T) {
	s := startServer(t)
	b := invited(t, s)
	b.do("GET", "/api/seat", "").want(http.StatusOK, `"seated":false,"host":"ann"`)
	b.do("POST", "/api/seat", "{").want(http.StatusBadRequest, "cannot read")
	b.join("✓Mia").want(http.StatusUnprocessableEntity, "check marks")
	const form = `{"name":"Mia"}`
	padding := strings.Repeat(" ", maxRequest-len(form))
	b.do("POST", "/api/seat", " "+padding+form).want(http.StatusBadRequest, "cannot read")
	b.do("POST", "/api/seat", padding+form).want(http.StatusOK, `"seated":true`)
}

func TestAGuestWhoRejoinsGetsANewSeat(t *testing.T) {
	s := startServer(t)
	joined(t, s, "Tom")
	s.chat.Dismiss(onlyGuest(s).seat.Self().Guest)
	b := joined(t, s, "Mia")
	check.Equal(t, "guests that the server remembers", len(s.guests), 1)
	id := onlyGuest(s).seat.Self().Guest
	s.chat.Dismiss(id)
	check.Must(s.chat.Admit(id, "Mia again"))
	check.Equal(t, "name", b.open().self.Name, "Mia again")
}

func TestAConversationNamesTheKeyOfItsPartner(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	other := s.chat.Host().Self()
	other.Member = "boss"
	mia := b.open()
	for _, c := range []conversation{conversationWith(other), mia.self.Conversation + "boss", "#", ""} {
		check.Equal(t, string(c), mia.ask(request{Do: "say", Conversation: c, Key: "1", Text: "a"}).Error, "That person has left the chat.")
		b.upload(c, "1", "a", "a").want(http.StatusUnprocessableEntity, "has left")
	}
	check.Equal(t, "whispers to the host", len(s.chat.Host().Messages(talk.Whispers, -1)), 0)
}

func TestErrorsHaveTheirStatus(t *testing.T) {
	s := startServer(t)
	for err, want := range map[error]refusal{
		talk.ErrDismissed:      {http.StatusForbidden, "You are no longer a guest of this chat."},
		talk.ErrUnavailable:    {http.StatusNotFound, "Nobody who is online has the file."},
		errors.New("é\u202e."): {http.StatusUnprocessableEntity, `É\u202e.`},
	} {
		check.Equal(t, err.Error(), s.explain(err), want)
	}
	s.Close(t.Context())
	check.Equal(t, "after Close", s.explain(talk.ErrAlone), retryLater("The chat has ended."))
}

func TestNoticesAreRateLimited(t *testing.T) {
	notices := 0
	s := &Server{notices: noticeRate.limiter(), opt: Options{Notice: func(string) { notices++ }}}
	for range 10 {
		s.notice("notice")
	}
	check.Equal(t, "notices", notices, 5)
}
