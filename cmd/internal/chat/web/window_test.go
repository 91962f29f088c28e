package web

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coder/websocket"

	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// fakeControls apply changes directly to the chat, and record the others.
type fakeControls struct {
	*talk.Chat
	page                       *Server
	isOff, hasQuit, autostarts atomic.Bool
	passphrase                 atomic.Value
}

func (c *fakeControls) Join(room string) (string, error) { return room, c.Chat.Join(room) }
func (c *fakeControls) OtherRooms() []string             { return []string{"tea"} }
func (c *fakeControls) SecretNames() []string            { return []string{"tls.pem"} }
func (c *fakeControls) Quit()                            { c.hasQuit.Store(true) }

func (c *fakeControls) NotifyLevels() map[string]talk.NotifyLevel     { return nil }
func (c *fakeControls) SetNotifyLevel(string, talk.NotifyLevel) error { return nil }
func (c *fakeControls) Autostart() bool                               { return c.autostarts.Load() }

func (c *fakeControls) OnlyCopies() (int, error) { return 0, nil }

func (c *fakeControls) EncryptionLock() string { return "" }

func (c *fakeControls) Passphrases() (current string, earlier []string) {
	current, _ = c.passphrase.Load().(string)
	return current, nil
}

func (c *fakeControls) LastUse(string) time.Time { return time.Time{} }

func (c *fakeControls) SetPassphrase(passphrase string) error {
	c.passphrase.Store(passphrase)
	return nil
}

func (c *fakeControls) SetAutostart(on bool) error {
	c.autostarts.Store(on)
	return nil
}

func (c *fakeControls) SetGuestPage(on bool) error {
	c.isOff.Store(!on)
	return nil
}

func (c *fakeControls) RenewLink() error {
	if c.isOff.Load() {
		return ErrNoGuestPage
	}
	return c.page.RenewLink()
}

func (c *fakeControls) GuestPage() *Server {
	if c.isOff.Load() {
		return nil
	}
	return c.page
}

// startWindow serves the host's window of the chat that s serves to guests.
func startWindow(t testing.TB, s *Server) (*Window, *fakeControls) {
	t.Helper()
	controls := &fakeControls{Chat: s.chat, page: s}
	w := check.Must(StartWindow(t.Context(), s.chat, controls, nil, nil))
	t.Cleanup(func() { w.Close(context.Background()) })
	return w, controls
}

func visitWindow(t testing.TB, w *Window) *browser {
	client := &http.Client{Jar: check.Must(cookiejar.New(nil)), Transport: &http.Transport{DisableKeepAlives: true}}
	return &browser{t: t, client: client, origin: "http://" + w.server.address.String()}
}

func (b *browser) redeem(link string) answer {
	return b.do("POST", "/api/window", `{"code":"`+check.Must(url.Parse(link)).Query().Get("open")+`"}`)
}

// dialWith opens the WebSocket with a query, and returns nil if that is refused.
func (b *browser) dialWith(query string) *page {
	opt := &websocket.DialOptions{HTTPClient: b.client, HTTPHeader: http.Header{"Origin": {b.origin}}}
	conn, _, err := websocket.Dial(b.t.Context(), b.origin+"/api/socket"+query, opt) //nolint:bodyclose // conn owns the body
	if err != nil {
		return nil
	}
	conn.SetReadLimit(-1)
	b.t.Cleanup(func() { conn.CloseNow() })
	return &page{t: b.t, conn: conn}
}

// openWindow signs in as the page does.
func openWindow(t testing.TB, w *Window) *page {
	t.Helper()
	b := visitWindow(t, w)
	var keys windowKeys
	json.Unmarshal([]byte(b.redeem(w.Links().Browser).want(http.StatusOK, "").body), &keys)
	p := b.dialWith("?auth=" + keys.Request)
	p.self = p.next().Presence.Self
	return p
}

// must returns the reply to a request that has to succeed.
func (p *page) must(do, text string) frame {
	p.t.Helper()
	reply := p.ask(request{Do: do, Text: text})
	check.Equal(p.t, do, reply.Error, "")
	return reply
}

// await skips frames until one matches.
func (p *page) await(matches func(frame) bool) frame {
	p.t.Helper()
	for {
		if f := p.next(); matches(f) {
			return f
		}
	}
}

// successes runs try concurrently, and counts how often it returns true.
func successes(n int, try func(i int) bool) int {
	var count atomic.Int32
	var running sync.WaitGroup
	for i := range n {
		running.Go(func() {
			if try(i) {
				count.Add(1)
			}
		})
	}
	running.Wait()
	return int(count.Load())
}

func TestTheURLOfTheWindowWorksOnce(t *testing.T) {
	w, _ := startWindow(t, startServer(t))
	link := w.Links().Browser
	b := visitWindow(t, w)
	check.Equal(t, "listens on loopback", w.server.address.IP.IsLoopback(), true)
	check.Equal(t, "cookies", len(b.do("GET", strings.TrimPrefix(link, b.origin), "").want(http.StatusOK, "<title>").Cookies()), 0)
	b.do("POST", "/api/window", "{").want(http.StatusBadRequest, "cannot read")
	check.Equal(t, "sign-ins", successes(16, func(int) bool { return b.redeem(link).StatusCode == http.StatusOK }), 1)
	b.redeem(link).want(http.StatusForbidden, "already used")
	b.do("GET", "/api/seat?auth="+w.keys.Request, "").want(http.StatusOK, `"role":"owner"`)
}

func TestAGuestCannotReachTheWindow(t *testing.T) {
	s := startServer(t)
	w, _ := startWindow(t, s)
	w.Links()
	mia := joined(t, s, "Mia")
	deviceCode := check.Must(url.Parse(mia.open().must("deviceLink", "").Link.URLs[0])).Query().Get("device")
	atWindow := visitWindow(t, w)
	atWindow.client = mia.client // its cookie goes to every port
	routes := []string{
		"GET /api/seat", "POST /api/seat", "POST /api/device", "POST /api/files", "GET /api/files/1", "POST /api/files/1",
		"POST /api/window", "POST /api/reopen", "GET //api/seat/../seat",
	}
	for _, b := range []*browser{atWindow, visitWindow(t, w)} {
		for _, secret := range []string{"", s.currentToken(), deviceCode} {
			query := "?" + url.Values{"token": {secret}, "auth": {secret}, "open": {secret}, "device": {secret}}.Encode()
			for _, route := range routes {
				method, path, _ := strings.Cut(route, " ")
				status := b.do(method, path+query, `{"code":"`+secret+`"}`).StatusCode
				check.Equal(t, route+" is refused", status == http.StatusForbidden || status == http.StatusNotFound, true)
			}
			check.Equal(t, "socket", b.dialWith(query), nil)
		}
	}

	// The guests' listener neither has the window's routes nor accepts its secrets.
	mia.redeem(w.Links().Browser).want(http.StatusMethodNotAllowed, "")
	mia.do("POST", reopenPath+"?auth="+w.reopenKey, "").want(http.StatusMethodNotAllowed, "")
	newBrowser(t, s).do("GET", "/api/seat?auth="+w.keys.Request, "").want(http.StatusForbidden, "invitation")
}

func TestTheWindowChecksHostOriginAndKey(t *testing.T) {
	w, _ := startWindow(t, startServer(t))
	b := visitWindow(t, w)
	seat := "/api/seat?auth=" + w.keys.Request
	b.do("GET", seat, "", "Host", strings.Replace(w.server.address.String(), "127.0.0.1", "rebound.test", 1)).want(http.StatusForbidden, "available only at")
	for _, origin := range []string{"http://127.0.0.1:1", "https://" + w.server.address.String(), "null", ""} {
		b.do("POST", seat, "", "Origin", origin).want(http.StatusForbidden, "own page")
	}
	b.do("POST", "/api/files?conversation=%23office&key=k&name=a.txt&auth="+w.keys.Link, "a").want(http.StatusForbidden, "not signed in")
	b.do("POST", reopenPath+"?auth="+w.keys.Request, "").want(http.StatusMethodNotAllowed, "")
	b.do("GET", "/api/seat?auth="+w.reopenKey, "").want(http.StatusForbidden, "not signed in")
	check.Equal(t, "socket with the link key", b.dialWith("?auth="+w.keys.Link), nil)

	check.Equal(t, "attaching", w.owner.seat.Attach(t.Context(), "office", "a.txt", strings.NewReader("content")), nil)
	b.do("GET", "/api/files/"+w.owner.seat.Messages("office", 1)[0].ID+"?auth="+w.keys.Link, "").want(http.StatusOK, "content")
}

func TestReopenFindsOnlyARunningWindow(t *testing.T) {
	chat, _ := startChat(t, "ann", t.TempDir())
	s := serve(t, chat, Options{})
	fails := func(text string) {
		t.Helper()
		if _, err := Reopen(t.Context(), chat.Dir()); err == nil || !strings.Contains(err.Error(), text) {
			t.Errorf("got %v, want an error with %q", err, text)
		}
	}
	fails("not serving")
	w, _ := startWindow(t, s)
	visitWindow(t, w).redeem(check.Must(Reopen(t.Context(), chat.Dir())).Browser).want(http.StatusOK, w.keys.Request)
	w.store(func(st *windowState) { st.Key = strings.Repeat("A", 26) })
	fails("HTTP status 403")
	w.SetGuestPort(8080, true)
	w.Close(t.Context())
	fails("is not serving a browser window")

	again, _ := startWindow(t, s)
	port, isOn := again.GuestPort()
	check.Equal(t, "remembers the guest page", port == 8080 && isOn, true)
	visitWindow(t, again).do("GET", "/api/seat?auth="+w.keys.Request, "").want(http.StatusForbidden, "not signed in")
	other, _ := startWindow(t, s)
	check.Equal(t, "uses another port if the last one is taken", other.server.Port() != again.server.Port(), true)

	os.WriteFile(filepath.Join(chat.Dir(), formats.ChatWindow), []byte(`{"version":2}`), 0o600)
	fails("use a newer go-zyre")
}

func TestTheFirstWindowFileOpens(t *testing.T) {
	want := windowState{Version: 1, Port: 40123, GuestPort: 40124, GuestsOn: true}
	check.Equal(t, "state", check.Must(readWindowState("testdata/v1")), want)
}
