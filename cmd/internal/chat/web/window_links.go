package web

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

const (
	openParameter = "open" // carries the code of the window's one-time URL
	// privateParameter asks reopenPath for the code of Links.Private.
	privateParameter = "private"
	// otherUserAdvice is for a browser that runs as another user, or outside this system, as under WSL.
	otherUserAdvice = "If that is your own browser, paste the link that zyre chat --open --json prints into its address bar."
)

var errLinkGone = refusal{http.StatusForbidden, "this link has expired or was already used. Run zyre chat --open to get a new one"}

// Links are two URLs, each of which opens the window once.
type Links struct {
	// Browser may appear in a command line, which other local users can read. It works only for programs of
	// the user who runs the chat.
	Browser string
	// Private works for anyone who has it, so it must be shown only to the user.
	Private string
}

// Links returns new URLs of the window.
func (w *Window) Links() Links {
	port := w.server.address.Port
	return Links{Browser: windowURL(port, w.newCode(&w.browserTickets)), Private: windowURL(port, w.newCode(&w.privateTickets))}
}

// LinksTo is like Links, but the window opens at the conversation of a message.
func (w *Window) LinksTo(m talk.Message) Links {
	links := w.Links()
	query := "&message=" + m.ID
	return Links{Browser: links.Browser + query, Private: links.Private + query}
}

func windowURL(port int, code string) string {
	return "http://" + windowHost(port) + "/?" + openParameter + "=" + code
}

func (w *Window) newCode(kind *tickets) string { return kind.issue(w.server.ctx, w.owner.seat) }

// serveReopen responds with the code of a new URL.
func (w *Window) serveReopen(rw http.ResponseWriter, r *http.Request) {
	kind := &w.browserTickets
	if r.URL.Query().Has(privateParameter) {
		kind = &w.privateTickets
	}
	_, _ = io.WriteString(rw, w.newCode(kind)) // the caller reports a broken connection
}

// serveKeys exchanges the code of a one-time URL for the keys.
func (w *Window) serveKeys(rw http.ResponseWriter, r *http.Request) {
	if err := w.redeem(r); err != nil {
		w.server.refuse(rw, err)
		return
	}
	writeJSON(rw, w.keys)
}

// redeem uses up the code in a request. Another user's attempt leaves the code valid.
func (w *Window) redeem(r *http.Request) error {
	var form struct {
		Code string `json:"code"`
	}
	if json.NewDecoder(io.LimitReader(r.Body, maxRequest)).Decode(&form) != nil {
		return errUnreadable
	}
	kind := &w.privateTickets
	if _, isForBrowser := w.browserTickets.find(withCode(form.Code)); isForBrowser {
		if err := w.checkUser(r); err != nil {
			w.server.notice("Refused to open your window: %v. %s", err, otherUserAdvice)
			return refusal{http.StatusForbidden, err.Error() + ". " + otherUserAdvice}
		}
		kind = &w.browserTickets
	}
	if _, ok := kind.redeem(withCode(form.Code)); !ok {
		return errLinkGone
	}
	return nil
}

// checkUser returns an error unless a request comes from a program of the user who runs the chat.
func (w *Window) checkUser(r *http.Request) error {
	client, _ := netip.ParseAddrPort(r.RemoteAddr) // the zero value matches no socket
	conn := loopbackConn{client: client, server: w.server.address.AddrPort()}
	isOwn, err := conn.isFromUser(r.Context(), w.uid)
	switch {
	case err != nil:
		return fmt.Errorf("cannot find out which user runs the browser (%v)", err)
	case !isOwn:
		return errors.New("the browser and the chat run as different users")
	}
	return nil
}
