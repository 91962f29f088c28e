package web

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// keyParameter carries one of the window's keys.
const keyParameter = "auth"

// Controls are the parts of a running chat that only the host's own window may use. The methods are called
// concurrently.
type Controls interface {
	// Join joins a room, and returns its exact name.
	Join(room string) (string, error)
	// Leave leaves a room.
	Leave(room string) error
	// OtherRooms returns the rooms that peers are in, and this chat is not.
	OtherRooms() []string
	// GuestPage returns the server for guests and linked devices, or nil if it is not running.
	GuestPage() *Server
	// SetGuestPage starts or stops that server.
	SetGuestPage(on bool) error
	// RenewLink replaces that server's link.
	RenewLink() error
	// SecretNames returns the result of secrets.Set.Names for this chat.
	SecretNames() []string
	// Autostart reports whether the chat starts at login.
	Autostart() bool
	// SetAutostart changes whether it does.
	SetAutostart(on bool) error
	// NotifyLevels returns the levels that the host has chosen, by room.
	NotifyLevels() map[string]talk.NotifyLevel
	// SetNotifyLevel validates and stores the level of a room, and refreshes the window.
	SetNotifyLevel(room string, level talk.NotifyLevel) error
	// EncryptionLock explains why the window cannot set a passphrase, or returns "" if it can.
	EncryptionLock() string
	// Passphrases returns the passphrases that were set in the window. current is "" in an unencrypted chat.
	Passphrases() (current string, earlier []string)
	// LastUse returns when the host last chatted with one of those, or the zero time. It takes about 50 ms.
	LastUse(passphrase string) time.Time
	// SetPassphrase saves a passphrase and makes the chat restart with it, without waiting for that.
	SetPassphrase(passphrase string) error
	// OnlyCopies returns the number of the host's files of this run that nobody else has.
	OnlyCopies() (int, error)
	// Quit stops the chat, without waiting for it to exit.
	Quit()
}

// windowKeys authenticate the requests of the host's window during one run of the chat. The page
// keeps them in its origin's storage. A cookie would also be sent to every other port on loopback.
type windowKeys struct {
	Request string `json:"request"`
	Link    string `json:"link"` // only downloads, because it is part of URLs that users can copy
}

// A Window serves the page to the host, on loopback.
type Window struct {
	server     *Server
	listener   *net.TCPListener
	controls   Controls
	owner      *guest
	keys       windowKeys
	reopenKey  string // lets a process that can read the state directory ask for a URL
	uid        int    // ID of the user who runs the chat
	draftsFrom string // see windowState

	browserTickets, privateTickets tickets // see Links

	saving sync.Mutex
	stored windowState // guarded by saving

	notices   noticeLog
	obstacles atomic.Pointer[[]obstacleView] // replaced, never changed

	showsHint atomic.Bool // a copy of stored.IsShown, which can be read during a save
}

// StartWindow serves the host's own window until Close is called. It prefers the port of the last run,
// because browsers keep drafts and permissions per origin. ctx applies only to starting. notice is as in
// Options. If previous is not nil, the window takes over its port and tabs.
func StartWindow(ctx context.Context, chat *talk.Chat, controls Controls, previous *Handover, notice func(string)) (*Window, error) {
	w := &Window{
		controls: controls, owner: newGuest(chat.Host()),
		keys: windowKeys{Request: rand.Text(), Link: rand.Text()}, reopenKey: rand.Text(), uid: os.Geteuid(),
	}
	w.owner.role = roleOwner
	w.owner.reader = chat.Earlier()
	stored, readErr := readWindowState(chat.Dir())
	w.stored = stored.following(chat)
	w.draftsFrom = w.stored.DraftsFrom
	if err := w.listen(ctx, previous); err != nil {
		return nil, fmt.Errorf("cannot serve the chat window: %w", err)
	}
	w.server = newServer(chat, Options{Notice: notice})
	w.server.window = w
	if errors.Is(readErr, disk.ErrDamaged) { // store reports other errors
		w.server.notice("The window's settings were reset: %v.", readErr)
	}
	w.server.address = w.listener.Addr().(*net.TCPAddr)
	w.obstacles.Store(new([]obstacleView))
	w.server.serve(ctx, windowListener{w.listener, w.server})
	w.server.running.Go(func() { w.watchObstacles(w.server.ctx) })
	w.store(func(st *windowState) {
		st.Port = w.server.address.Port
		st.Key = w.reopenKey
		st.Seat = chat.Host().StorageID()
	})
	return w, nil
}

func (w *Window) listen(ctx context.Context, previous *Handover) error {
	if previous != nil {
		w.listener = previous.listener
		w.keys = previous.keys
		return w.listener.SetDeadline(time.Time{})
	}
	listener, err := listenOnLoopback(ctx, w.stored.Port)
	if err != nil {
		listener, err = listenOnLoopback(ctx, 0)
	}
	w.listener, _ = listener.(*net.TCPListener)
	return err
}

func listenOnLoopback(ctx context.Context, port int) (net.Listener, error) {
	return new(net.ListenConfig).Listen(ctx, "tcp", windowHost(port))
}

func windowHost(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

// Close disconnects the window, as Server.Close does for guests.
func (w *Window) Close(ctx context.Context) error {
	w.store(func(st *windowState) { st.Key = "" })
	return w.server.Close(ctx)
}

// Announces reports whether a connected tab notifies the user of messages. Linked devices do not count.
func (w *Window) Announces() bool {
	w.owner.mu.Lock()
	defer w.owner.mu.Unlock()
	return len(w.owner.pages) > len(w.owner.silent)
}

// guard checks the Host, the Origin and the key of a request. The files of the page are public, because a
// reload sends no key.
func (w *Window) guard(next http.Handler, rw http.ResponseWriter, r *http.Request) {
	host := windowHost(w.server.address.Port)
	origin := r.Header.Get("Origin")
	hasForeignOrigin := origin != "" && origin != "http://"+host
	isPost := r.Method == http.MethodPost
	switch {
	case r.Host != host:
		http.Error(rw, "This window is available only at "+host+".", http.StatusForbidden)
	case hasForeignOrigin || !hasOwnOrigin(r):
		http.Error(rw, "This chat accepts requests only from its own page.", http.StatusForbidden)
	case onlyReads(r) && !strings.HasPrefix(r.URL.Path, "/api/"):
		servePage(rw, r)
	case isPost && r.URL.Path == "/api/window":
		w.serveKeys(rw, r)
	case isPost && r.URL.Path == reopenPath && hasKey(r, w.reopenKey):
		w.serveReopen(rw, r)
	case hasKey(r, w.keys.Request), w.server.isDownload(r) && hasKey(r, w.keys.Link):
		next.ServeHTTP(rw, r)
	default:
		http.Error(rw, "This window is not signed in. Run zyre chat --open to open a new one.", http.StatusForbidden)
	}
}

func hasKey(r *http.Request, key string) bool {
	return hmac.Equal([]byte(r.URL.Query().Get(keyParameter)), []byte(key))
}
