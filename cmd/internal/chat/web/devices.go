package web

import (
	"cmp"
	"crypto/rand"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// deviceParameter carries the code of a device link.
const deviceParameter = "device"

const deviceLinkGone = "This link has expired or was already used. Open Devices in the chat to get a new one."

// ErrNoGuestPage means that a request needs the page for guests, which is not running.
var ErrNoGuestPage = errors.New("the page for guests is not running: start it first")

// deviceLink returns a one-time link that adds a browser to a seat, and invalidates the seat's previous one.
// origin is where the requesting page was loaded from. If other devices can reach that, the link uses it,
// which also covers a proxy.
func (s *Server) deviceLink(l login, origin string) string {
	s.tickets.cancel(l.seat)
	base, _, _ := strings.Cut(s.URLs()[0], "/?")
	if s.address.IP.IsLoopback() && len(s.opt.Hosts) > 0 {
		base = "https://" + s.opt.Hosts[0] // as in proxyWarnings
	}
	if u, err := url.Parse(origin); err == nil && u.Host != "" && !isLoopback(hostName(u.Host)) {
		base = origin
	}
	return base + "/?" + deviceParameter + "=" + s.tickets.issue(l.access, l.seat)
}

// openedBy matches the ticket whose link a browser has opened.
func openedBy(p pass) func(ticket) bool {
	return func(t ticket) bool { return p.isStampedWith(t.code) }
}

// serveLinkDevice redeems the device link that a browser has opened. This is a separate request, so that
// neither a link preview nor a QR scanner uses up the link.
func (s *Server) serveLinkDevice(w http.ResponseWriter, r *http.Request) {
	t, ok := s.tickets.redeem(openedBy(s.passOf(r)))
	if !ok {
		http.Error(w, deviceLinkGone, http.StatusForbidden)
		return
	}
	p := pass{secret: rand.Text()} // the old secret may belong to another seat
	if err := t.seat.AddDevice(p.deviceID(), deviceLabel(r.UserAgent())); err != nil {
		s.refuse(w, err)
		return
	}
	s.setPass(w, p)
	writeJSON(w, s.viewSeat(s.guestOn(t.seat)))
}

// deviceLabel describes a browser well enough to tell one person's devices apart.
func deviceLabel(userAgent string) string {
	// The order matters: most browsers also claim to be the ones that follow them here.
	browsers := [][2]string{
		{"Edg", "Edge"}, {"OPR/", "Opera"}, {"SamsungBrowser/", "Samsung Internet"}, {"Firefox/", "Firefox"},
		{"FxiOS/", "Firefox"}, {"CriOS/", "Chrome"}, {"Chrome/", "Chrome"}, {"Safari/", "Safari"},
	}
	systems := [][2]string{
		{"iPhone", " on iPhone"}, {"iPad", " on iPad"}, {"Android", " on Android"}, {"CrOS", " on ChromeOS"},
		{"Windows", " on Windows"}, {"Macintosh", " on macOS"}, {"Linux", " on Linux"},
	}
	first := func(table [][2]string) string {
		for _, row := range table {
			if strings.Contains(userAgent, row[0]) {
				return row[1]
			}
		}
		return ""
	}
	return cmp.Or(first(browsers), "Browser") + first(systems)
}

type deviceView struct {
	ID      string `json:"id"`
	Label   string `json:"label"`
	Added   int64  `json:"added,omitempty"`   // Unix milliseconds
	Current bool   `json:"current,omitempty"` // the browser that asks
}

func (l login) viewDevices() (views []deviceView) {
	if l.role == roleDevice {
		return nil
	}
	for _, d := range l.seat.Devices() {
		v := deviceView{ID: d.ID, Label: cmp.Or(usertext.Line(d.Label), "Browser"), Current: d.ID == l.device}
		if !d.Added.IsZero() {
			v.Added = d.Added.UnixMilli()
		}
		views = append(views, v)
	}
	return views
}

// manageDevices performs a request about the devices of the page's own seat.
func (c *socket) manageDevices(r request, reply *frame) error {
	if c.guest.role == roleDevice {
		return errOwnerOnly
	}
	if !c.guest.deviceChanges.Allow() {
		return retryLater("you are changing devices too fast: try again in a few seconds")
	}
	if r.Do == "revoke" {
		return c.guest.seat.RevokeDevice(r.Text)
	}
	page := c.server
	if c.guest.role == roleOwner {
		page = c.server.window.controls.GuestPage()
	}
	if page == nil {
		return ErrNoGuestPage
	}
	if len(c.guest.seat.Devices()) >= talk.MaxDevices {
		return talk.ErrTooManyDevices
	}
	reply.Link = page.viewLink([]string{page.deviceLink(c.login, c.origin)})
	reply.Link.Seconds = int(ticketLifetime.Seconds())
	if c.guest.role != roleOwner {
		reply.Link.Warnings = nil // the warnings concern flags that only the host can change
	}
	return nil
}
