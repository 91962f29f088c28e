package web

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/jsonfile"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

const (
	windowVersion = 1
	reopenPath    = "/api/reopen"
	// maxCode limits the response to a request for a new code, in bytes.
	maxCode = 128
)

// windowState is the content of formats.ChatWindow.
type windowState struct {
	Version   int    `json:"version"`
	Port      int    `json:"port"`
	Key       string `json:"key,omitempty"`       // the reopenKey, while the chat runs
	GuestPort int    `json:"guestPort,omitempty"` // port of the guest page last started from the window
	GuestsOn  bool   `json:"guestsOn,omitempty"`  // the host has not stopped that page

	Seat       string `json:"seat,omitempty"`       // the host's talk.Seat.StorageID
	DraftsFrom string `json:"draftsFrom,omitempty"` // the Seat whose drafts for rooms each browser moves here once

	hintState
}

// following returns the state with what a change of passphrase passes on. Browsers store the permission for
// notifications and the drafts by port.
func (st windowState) following(chat *talk.Chat) windowState {
	dir, withDrafts := chat.Origin()
	origin, _ := readWindowState(dir) // a chat that runs there reports the error
	st.Port = cmp.Or(st.Port, origin.Port)
	if withDrafts {
		st.DraftsFrom = origin.Seat
	}
	if chat.HasSwitched() {
		st.hintState = hintState{}
	}
	return st
}

func readWindowState(dir string) (windowState, error) {
	return jsonfile.Read[windowState](dir, formats.ChatWindow, windowVersion, nil)
}

// store changes the state, and saves it if it differs. A failure only causes a notice.
func (w *Window) store(change func(*windowState)) {
	w.saving.Lock()
	defer w.saving.Unlock()
	before := w.stored
	change(&w.stored)
	if w.stored == before {
		return
	}
	w.stored.Version = windowVersion
	if err := jsonfile.Write(w.server.chat.Dir(), formats.ChatWindow, windowVersion, w.stored); err != nil {
		w.server.notice("Cannot save the window's settings, so zyre chat --open might not find this chat: %v.", err)
	}
}

// GuestPort returns the values last passed to SetGuestPort, in this run or an earlier one.
func (w *Window) GuestPort() (port int, isOn bool) {
	w.saving.Lock()
	defer w.saving.Unlock()
	return w.stored.GuestPort, w.stored.GuestsOn
}

// SetGuestPort records the port of a guest page that was started from the window, and whether it is running.
// Links and linked devices keep working only if the next run serves the same port.
func (w *Window) SetGuestPort(port int, isOn bool) {
	w.store(func(st *windowState) {
		st.GuestPort = port
		st.GuestsOn = isOn
	})
}

// Reopen asks the chat that is running in a state directory for new URLs of its window.
func Reopen(ctx context.Context, dir string) (links Links, err error) {
	st, err := readWindowState(dir)
	if err != nil {
		return Links{}, err
	}
	if !randomText.MatchString(st.Key) {
		return Links{}, errors.New("that chat is not serving a browser window")
	}
	links.Browser, err = st.requestURL(ctx, "")
	if err != nil {
		return Links{}, err
	}
	links.Private, err = st.requestURL(ctx, "&"+privateParameter)
	return links, err
}

// requestURL asks the running chat for one URL. options is appended to the query.
func (st windowState) requestURL(ctx context.Context, options string) (string, error) {
	origin := "http://" + windowHost(st.Port)
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, origin+reopenPath+"?"+keyParameter+"="+st.Key+options, nil)
	if err != nil {
		return "", err
	}
	r.Header.Set("Origin", origin)
	// A bare transport uses no proxy, follows no redirect, and keeps the URL with its key out of errors.
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(r)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	code, err := io.ReadAll(io.LimitReader(response.Body, maxCode))
	if err != nil {
		return "", err
	}
	if !randomText.Match(code) {
		return "", fmt.Errorf("unexpected response from port %d (HTTP status %d)", st.Port, response.StatusCode)
	}
	return windowURL(st.Port, string(code)), nil
}
