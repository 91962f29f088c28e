package web

import (
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestLinkAndSeatSurviveARestart(t *testing.T) {
	dir := t.TempDir()
	chat, stop := startChat(t, "ann", dir)
	first := serve(t, chat, Options{})
	b := joined(t, first, "Mia")
	first.Close(t.Context())
	stop()

	chat, _ = startChat(t, "ann", dir)
	second := serve(t, chat, Options{})
	b.origin = originOf(second)
	if pathOfLink(second) != pathOfLink(first) || b.open().self.Name != "Mia" {
		t.Errorf("the link was %s and is %s", pathOfLink(first), pathOfLink(second))
	}
	mode := check.Must(os.Stat(filepath.Join(chat.Dir(), talk.LinkFile))).Mode()
	if runtime.GOOS != "windows" && mode.Perm() != 0o600 {
		t.Errorf("the token has the mode %v", mode)
	}
}

func TestDamagedTokenIsReplaced(t *testing.T) {
	chat, _ := startChat(t, "ann", t.TempDir())
	os.WriteFile(filepath.Join(chat.Dir(), talk.LinkFile), nil, 0o600)
	var notices string
	s := serve(t, chat, Options{Notice: func(text string) { notices += text }})
	if !randomText.MatchString(s.currentToken()) || !strings.Contains(notices, "a new one") {
		t.Errorf("token %q, notices %q", s.currentToken(), notices)
	}
}

func TestLinkOpenedAgainFindsTheSameGuest(t *testing.T) {
	s := startServer(t)
	b := joined(t, s, "Mia")
	b.do("GET", pathOfLink(s), "")
	b.join("Second").want(http.StatusOK, `"seated":true`)
	if people := s.chat.Host().People(); len(people) != 1 || people[0].Name != "Mia" {
		t.Errorf("people: %v", people)
	}
}

func TestRenewedLinkAdmitsNobodyNew(t *testing.T) {
	s := startServer(t)
	old := pathOfLink(s)
	guest := joined(t, s, "Mia")
	hesitant := invited(t, s)
	check.NoError(t, s.RenewLink())
	newBrowser(t, s).do("GET", old, "").want(http.StatusForbidden, "outdated")
	hesitant.join("bob").want(http.StatusForbidden, "current link")
	guest.do("GET", old, "").want(http.StatusOK, "<title>")
	joined(t, s, "bob")
}

func TestPublicIDIsNotACredential(t *testing.T) {
	s := startServer(t)
	id := joined(t, s, "Mia").open().self.ID
	newBrowser(t, s).do("GET", "/api/seat", "", "Cookie", s.cookieName()+"="+id+".").want(http.StatusForbidden, "invitation")
}

func TestTwoChatsOnOneHostUseDifferentCookies(t *testing.T) {
	first := startServer(t)
	second := startServer(t)
	b := joined(t, first, "Mia")
	b.origin = originOf(second)
	b.do("GET", "/", "").want(http.StatusForbidden, "invitation")
	b.do("GET", pathOfLink(second), "")
	b.origin = originOf(first)
	b.do("GET", "/api/seat", "").want(http.StatusOK, `"seated":true`)
}

// "zyre chat --web" wrote the sample, whose token grants no access. Never rewrite it.
func TestVersion1OfTheTokenOpens(t *testing.T) {
	chat, _ := startChat(t, "ann", t.TempDir())
	os.WriteFile(filepath.Join(chat.Dir(), talk.LinkFile), check.Must(os.ReadFile("testdata/v1-web-token")), 0o600)
	check.Equal(t, "the token", serve(t, chat, Options{}).currentToken(), "QIBOJ4DD4MSU23YBLX6N57VEQC")
}

func TestAStampIsValidOnlyWithItsSecret(t *testing.T) {
	s := startServer(t)
	p := stamped("secret", s.currentToken())
	check.Equal(t, "own secret", s.isInvited(p), true)
	check.Equal(t, "other secret", s.isInvited(pass{secret: "other", stamp: p.stamp}), false)
}

func TestTheTokenOpensOnlyThePage(t *testing.T) {
	s := startServer(t)
	b := newBrowser(t, s)
	b.do("GET", "/api/seat?token="+s.currentToken(), "").want(http.StatusForbidden, "outdated")
	b.do("GET", pathOfLink(s)+"A", "").want(http.StatusForbidden, "outdated")
}

func TestABrowserCannotChooseItsSecret(t *testing.T) {
	s := startServer(t)
	cookie := newBrowser(t, s).do("GET", pathOfLink(s), "", "Cookie", s.cookieName()+"=chosen.").Cookies()[0]
	if secret, _, _ := strings.Cut(cookie.Value, "."); !randomText.MatchString(secret) || cookie.MaxAge != 400*24*3600 {
		t.Errorf("cookie: %v", cookie)
	}
}

func TestUnreadableTokenIsLeftAlone(t *testing.T) {
	chat, _ := startChat(t, "ann", t.TempDir())
	path := filepath.Join(chat.Dir(), talk.LinkFile)
	if err := os.Symlink("unmounted", path); err != nil {
		t.Skip(err)
	}
	var notices string
	s := serve(t, chat, Options{Notice: func(text string) { notices += text }})
	if !randomText.MatchString(s.currentToken()) || !strings.Contains(notices, "dangling symbolic link") {
		t.Errorf("token %q, notices %q", s.currentToken(), notices)
	}
	check.Equal(t, "the link", check.Must(os.Readlink(path)), "unmounted")
}
