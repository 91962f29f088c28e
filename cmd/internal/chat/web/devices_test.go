package web

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// devicePath asks for a device link, and returns its path and query.
func (p *page) devicePath() string {
	p.t.Helper()
	return check.Must(url.Parse(p.must("deviceLink", "").Link.URLs[0])).RequestURI()
}

// offered returns a browser that has opened a device link, but has not confirmed it.
func offered(t *testing.T, s *Server, path string) *browser {
	t.Helper()
	b := newBrowser(t, s)
	b.do("GET", path, "").want(http.StatusOK, "<title>")
	return b
}

func linked(t *testing.T, s *Server, from *page) *browser {
	t.Helper()
	b := offered(t, s, from.devicePath())
	b.do("POST", "/api/device", "", "User-Agent", "Android Firefox/1").want(http.StatusOK, `"seated":true`)
	return b
}

func TestADeviceLinkAddsOneBrowserToTheSeat(t *testing.T) {
	s := startServer(t)
	mia := joined(t, s, "Mia").open()
	replaced := mia.devicePath()
	path := mia.devicePath()
	newBrowser(t, s).do("GET", replaced, "").want(http.StatusForbidden, "expired or was already used")
	var browsers []*browser
	for range 8 {
		browsers = append(browsers, offered(t, s, path))
	}
	browsers[0].do("GET", "/api/seat", "").want(http.StatusOK, `"offer":"Mia"`)
	browsers[0].join("Eve").want(http.StatusForbidden, "does not admit new guests")
	check.Equal(t, "socket before the confirmation", browsers[0].dialWith(""), nil)
	invited(t, s).do("POST", "/api/device", "").want(http.StatusForbidden, "expired or was already used")

	var laptop *browser
	check.Equal(t, "added browsers", successes(len(browsers), func(i int) bool {
		isAdded := browsers[i].do("POST", "/api/device", "").StatusCode == http.StatusOK
		if isAdded {
			laptop = browsers[i]
		}
		return isAdded
	}), 1)
	newBrowser(t, s).do("GET", path, "").want(http.StatusForbidden, "expired or was already used")
	laptop.do("GET", path, "").want(http.StatusOK, "<title>")
	laptop.do("GET", "/api/seat", "").want(http.StatusOK, `"guest":"`+mia.self.ID)
	presence := laptop.dialWith("").next().Presence
	check.Equal(t, "person", presence.Self, mia.self)
	check.Equal(t, "the second device is the current one", !presence.Devices[0].Current && presence.Devices[1].Current, true)
}

func TestASeatedBrowserChangesItsSeatOnlyAfterConfirming(t *testing.T) {
	s := startServer(t)
	w, _ := startWindow(t, s)
	b := joined(t, s, "Mia")
	b.do("GET", b.open().devicePath(), "")
	check.Equal(t, "offer of its own seat", strings.Contains(b.do("GET", "/api/seat", "").body, "offer"), false)

	path := openWindow(t, w).devicePath()
	b.do("GET", path, "")
	b.do("GET", "/api/seat", "").want(http.StatusOK, `"role":"guest","offer":"ann"`)
	b.do("GET", "/", "")
	b.do("POST", "/api/device", "").want(http.StatusForbidden, "expired")
	b.do("GET", path, "")
	b.do("POST", "/api/device", "").want(http.StatusOK, `"role":"device"`)
}

func TestTheHostsDeviceChatsAsTheHostWithoutTheirAuthority(t *testing.T) {
	s := startServer(t)
	w, _ := startWindow(t, s)
	ann := openWindow(t, w)
	phone := linked(t, s, ann).open()
	check.Equal(t, "person", phone.self, ann.self)
	phone.say(office, "from the phone")
	ann.say(office, "from the window")
	messages := s.chat.Host().Messages("office", -1)
	check.Equal(t, "the phone sends as a device", messages[0].Own && messages[0].FromDevice, true)
	check.Equal(t, "the window sends as the host", messages[1].Own && !messages[1].FromDevice, true)
	phone.read(office)
	wantTexts(t, "pushed to the phone", phone.pushed, "from the phone, from the window")

	device := s.chat.Host().Devices()[0]
	check.Equal(t, "label", device.Label, "Firefox on Android")
	ann.must("revoke", device.ID)
	phone.await(func(f frame) bool { return f.Revoked })
}

func TestRevokingADeviceEndsItsConnectionsAndItsLink(t *testing.T) {
	s := startServer(t)
	lost := joined(t, s, "Mia")
	lostPage := lost.open()
	laptop := linked(t, s, lostPage).open()
	pending := offered(t, s, lostPage.devicePath())

	// The handler stands for a transfer that is blocked on its connection.
	started := make(chan struct{})
	ended := make(chan error)
	transfer := s.seated(func(_ http.ResponseWriter, r *http.Request, _ *guest) error {
		close(started)
		_, err := io.Copy(io.Discard, r.Body)
		<-r.Context().Done()
		ended <- err
		return nil
	})
	near, far := net.Pipe()
	defer far.Close()
	r := check.Must(http.NewRequestWithContext(withConn(context.Background(), near), "POST", lost.origin, near))
	r.AddCookie(lost.client.Jar.Cookies(r.URL)[0])
	go transfer(nil, r)
	<-started

	laptop.must("revoke", lostPage.self.ID)
	check.Equal(t, "end of the transfer", <-ended, io.ErrClosedPipe)
	lostPage.await(func(f frame) bool { return f.Revoked })
	lost.do("GET", "/api/seat", "").want(http.StatusForbidden, "invitation")
	pending.do("POST", "/api/device", "").want(http.StatusForbidden, "expired")
	laptop.say(office, "still here")
}

func TestDeviceLimits(t *testing.T) {
	s := startServer(t)
	mia := joined(t, s, "Mia").open()
	for range talk.MaxDevices - 1 {
		linked(t, s, mia)
	}
	check.Equal(t, "link at the limit", mia.ask(request{Do: "deviceLink"}).Error, sentence(talk.ErrTooManyDevices))
	seat, _ := s.chat.Guest(mia.self.ID)
	changes := s.guestOn(seat).deviceChanges
	changes.SetLimit(0)
	for changes.Allow() {
	}
	check.Equal(t, "retry when too fast", mia.ask(request{Do: "revoke"}).Retry, true)
}

func TestADeviceLinkUsesTheAddressOfThePage(t *testing.T) {
	s := startServer(t)
	l := login{guest: newGuest(s.chat.Host()), access: t.Context()}
	for origin, want := range map[string]string{"https://chat.test": "https://chat.test", "http://localhost:1": originOf(s), "": originOf(s)} {
		base, _, _ := strings.Cut(s.deviceLink(l, origin), "/?device=")
		check.Equal(t, origin, base, want)
	}
	proxied := serve(t, s.chat, Options{Hosts: []string{"chat.test"}})
	check.Equal(t, "behind a proxy", strings.HasPrefix(proxied.deviceLink(l, ""), "https://chat.test/?device="), true)
}

func TestDeviceLabels(t *testing.T) {
	for agent, want := range map[string]string{
		"(iPhone; CPU iPhone OS 18 like Mac OS X) Version/18 Safari/604": "Safari on iPhone",
		"(Linux; Android 14) Chrome/130 Mobile Safari/537":               "Chrome on Android",
		"(Windows NT 10.0) Chrome/130 Safari/537 Edg/130":                "Edge on Windows",
		"<script>": "Browser",
	} {
		check.Equal(t, agent, deviceLabel(agent), want)
	}
}

func TestATakenNameComesWithAHint(t *testing.T) {
	s := startServer(t)
	joined(t, s, "Mia").open()
	invited(t, s).join(" Ann").want(http.StatusUnprocessableEntity, "run zyre chat --open")
	invited(t, s).join("mia").want(http.StatusUnprocessableEntity, "If that guest is you, choose Devices")
}
