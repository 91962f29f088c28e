package web

import (
	"crypto/x509"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestNothingIsServedWithoutToken(t *testing.T) {
	s := startServer(t)
	b := newBrowser(t, s)
	for _, path := range []string{"/", "/page.js", "/api/seat", "/api/socket", "/api/files/0"} {
		b.do("GET", path, "").want(http.StatusForbidden, "needs an invitation")
		b.do("GET", path, "", "Cookie", s.cookieName()+"=made.up").want(http.StatusForbidden, "needs an invitation")
	}
	b.do("GET", "/?token=", "").want(http.StatusForbidden, "outdated or incomplete")
	b.do("GET", "/?token=WRONG", "", "Accept", "text/html").want(http.StatusForbidden, "<p>This link is outdated")
	b.join("Mia").want(http.StatusForbidden, "needs an invitation")
}

func TestTokenAloneShowsNoMessages(t *testing.T) {
	b := invited(t, startServer(t))
	b.do("GET", "/api/socket", "").want(http.StatusForbidden, "pick a name")
	b.do("GET", "/api/files/0", "").want(http.StatusForbidden, "pick a name")
	b.upload(office, "1", "a.txt", "a").want(http.StatusForbidden, "pick a name")
}

func TestForeignHostIsRefused(t *testing.T) {
	chat, _ := startChat(t, "ann", "")
	s := serve(t, chat, Options{Hosts: []string{"Chat.Example"}})
	b := newBrowser(t, s)
	for _, host := range []string{"other.example", "chat.example.other.example:80", "127.0.0.1.example"} {
		b.do("GET", pathOfLink(s), "", "Host", host).want(http.StatusForbidden, "--web-host")
	}
	for _, host := range []string{"chat.example.:8080", "localhost", "[::1]:8080", "192.0.2.7"} {
		b.do("GET", pathOfLink(s), "", "Host", host).want(http.StatusOK, "<title>")
	}
}

func TestSystemHostNamesAreAccepted(t *testing.T) {
	full, err := os.Hostname()
	if err != nil {
		t.Skipf("the system has no host name: %v", err)
	}
	short, _, _ := strings.Cut(full, ".")
	s := startServer(t)
	b := newBrowser(t, s)
	for _, host := range []string{full, short, short + ".local"} {
		b.do("GET", pathOfLink(s), "", "Host", host).want(http.StatusOK, "<title>")
	}
	b.do("GET", pathOfLink(s), "", "Host", short+".local.example").want(http.StatusForbidden, "--web-host")
}

func TestForeignOriginIsRefused(t *testing.T) {
	b := joined(t, startServer(t), "Mia")
	for _, origin := range []string{"", "null", "http://other.example", "http://127.0.0.1:1"} {
		for _, path := range []string{"/api/seat", "/api/files", "/api/files/0"} {
			b.do("POST", path, "", "Origin", origin).want(http.StatusForbidden, "its own page")
		}
		if _, response, err := b.dial(origin); err == nil || response.StatusCode != http.StatusForbidden {
			t.Errorf("a WebSocket from %q: %v", origin, err)
		}
	}
}

func TestPageHasStrictHeaders(t *testing.T) {
	s := startServer(t)
	page := newBrowser(t, s).do("GET", pathOfLink(s), "")
	for name, want := range map[string]string{
		"Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob:; connect-src 'self' " +
			strings.Replace(originOf(s), "http", "ws", 1) + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
		"X-Content-Type-Options": "nosniff",
		"Referrer-Policy":        "no-referrer",
	} {
		check.Equal(t, name, page.Header.Get(name), want)
	}
	cookie := page.Cookies()[0]
	if !cookie.HttpOnly || cookie.SameSite != http.SameSiteLaxMode || strings.Contains(cookie.Value, s.currentToken()) {
		t.Errorf("cookie: %v", cookie)
	}
}

func TestOnlyPlainReadsMayOmitTheOrigin(t *testing.T) {
	for _, tt := range []struct {
		method, upgrade, origin string
		want                    bool
	}{
		{"GET", "", "", true},
		{"HEAD", "", "", true},
		{"PUT", "", "", false},
		{"GET", "websocket", "", false},
		{"GET", "", "http://other.example", false},
		{"POST", "", "https://CHAT.example", true},
		{"POST", "", "http://chat.example:81", false},
		{"POST", "", "http://%", false},
	} {
		r := &http.Request{Method: tt.method, Host: "chat.example", Header: http.Header{"Upgrade": {tt.upgrade}, "Origin": {tt.origin}}}
		check.Equal(t, fmt.Sprint(tt), hasOwnOrigin(r), tt.want)
	}
}

func TestAHostCannotExtendThePolicy(t *testing.T) {
	for host, want := range map[string]string{"a.example:80": " ws://a.example:80", "a; script-src *": "", "a_b": "", "[::1]:80": ""} {
		check.Equal(t, host, new(Server).socketSource(host), want)
	}
	check.Equal(t, "HTTPS", (&Server{cert: &x509.Certificate{}}).socketSource("a"), " wss://a")
}

func TestResponsesAreNotCachedOrEmbedded(t *testing.T) {
	s := startServer(t)
	header := invited(t, s).do("GET", "/api/seat", "").Header
	for name, want := range map[string]string{"Cache-Control": "no-store", "X-Frame-Options": "DENY", "Cross-Origin-Resource-Policy": "same-origin"} {
		check.Equal(t, name, header.Get(name), want)
	}
}

func TestAClosedServerRefusesRequests(t *testing.T) {
	s := startServer(t)
	s.Close(t.Context())
	w := httptest.NewRecorder()
	s.http.Handler.ServeHTTP(w, httptest.NewRequest("GET", s.URLs()[0], nil))
	check.Equal(t, "status", w.Code, http.StatusServiceUnavailable)
}
