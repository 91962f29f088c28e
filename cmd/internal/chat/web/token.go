package web

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

const (
	tokenParameter = "token"
	// cookieAge is how long a browser keeps its secret after it has last loaded the page, in seconds. A guest's
	// notes depend on it, so it is the most that browsers allow.
	cookieAge = 400 * 24 * 60 * 60
)

// randomText matches the results of rand.Text, which have at least 128 random bits.
var randomText = regexp.MustCompile(`^[A-Z2-7]{26,64}$`)

// loadToken loads the token of the last run, or creates one. A problem with its file only causes a notice.
func (s *Server) loadToken() {
	if dir := s.chat.Dir(); dir != "" {
		path := filepath.Join(dir, talk.LinkFile)
		stored, err := disk.ReadFile(path)
		s.token = strings.TrimSpace(string(stored))
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			s.token = rand.Text()
			s.notice("Cannot read the stored link for guests, so a new one works until this chat exits: %v.", err)
			return
		case randomText.MatchString(s.token):
			return
		default:
			s.notice("The stored link for guests is lost, so a new one was created: %v.", disk.Damaged(path))
		}
	}
	if err := s.RenewLink(); err != nil {
		s.notice("%s", sentence(err))
	}
}

// RenewLink replaces the link, so that the old one admits no new guests. Existing guests keep their seats.
// An error means that the new link works, but will not survive a restart.
func (s *Server) RenewLink() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.token = rand.Text()
	if s.chat.Dir() == "" {
		return nil
	}
	path := filepath.Join(s.chat.Dir(), talk.LinkFile)
	if err := disk.SaveBytes(path, 0o600, []byte(s.token+"\n")); err != nil {
		_ = disk.OS.Remove(path) // so that the old link stays invalid on a full disk
		return fmt.Errorf("cannot save the link for guests, so it works only until this chat exits: %w", err)
	}
	return nil
}

func (s *Server) currentToken() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.token
}

// A pass is the cookie that authenticates one browser.
type pass struct {
	secret string
	stamp  string // an HMAC that ties secret to a token without revealing the token
}

func stamped(secret, token string) pass {
	mac := hmac.New(sha256.New, []byte(token))
	mac.Write([]byte(secret))
	return pass{secret: secret, stamp: hex.EncodeToString(mac.Sum(nil)[:16])}
}

// deviceID returns the public ID of the browser. A guest has the ID of their first browser.
func (p pass) deviceID() string {
	sum := sha256.Sum256([]byte(p.secret))
	return hex.EncodeToString(sum[:16])
}

// isInvited reports whether the browser has opened the current link.
func (s *Server) isInvited(p pass) bool { return p.isStampedWith(s.currentToken()) }

func (p pass) isStampedWith(token string) bool {
	return hmac.Equal([]byte(p.stamp), []byte(stamped(p.secret, token).stamp))
}

// cookieName differs between chats, because a browser sends its cookies to all ports of a host.
func (s *Server) cookieName() string { return "zyre-chat-" + s.chat.Node().ID().String()[:12] }

// passOf returns the pass of a request, which may be empty or forged.
func (s *Server) passOf(r *http.Request) pass {
	cookie, err := r.Cookie(s.cookieName())
	if err != nil {
		return pass{}
	}
	secret, stamp, _ := strings.Cut(cookie.Value, ".")
	return pass{secret: secret, stamp: stamp}
}

// admit reports whether a request has a valid link, or the pass of a browser that has a seat or may request
// one. A request for the page itself also gets a new or renewed pass.
func (s *Server) admit(w http.ResponseWriter, r *http.Request) bool {
	p := s.passOf(r)
	seat, _ := s.chat.SeatOfDevice(p.deviceID())
	isKnown := seat != nil || s.isInvited(p)
	if r.URL.Path != "/" {
		return isKnown || s.hasDeviceLink(p)
	}
	query := r.URL.Query()
	token := s.currentToken()
	link, isDeviceLink := s.tickets.find(withCode(query.Get(deviceParameter)))
	switch {
	case isDeviceLink && seat != nil:
		p = stamped(p.secret, link.code) // the browser keeps its seat until the user confirms
	case isDeviceLink:
		p = stamped(rand.Text(), link.code)
	case seat != nil:
		p.stamp = "" // forgets a device link that the user has declined
	case query.Has(deviceParameter):
		return false
	case isKnown:
	case !hmac.Equal([]byte(query.Get(tokenParameter)), []byte(token)):
		return false
	case s.chat.Readmit(p.deviceID()):
		p.stamp = ""
	default:
		p = stamped(rand.Text(), token)
	}
	s.setPass(w, p)
	return true
}

// hasDeviceLink reports whether the browser has opened a device link that is still valid.
func (s *Server) hasDeviceLink(p pass) bool {
	_, ok := s.tickets.find(openedBy(p))
	return ok
}

func (s *Server) setPass(w http.ResponseWriter, p pass) {
	http.SetCookie(w, &http.Cookie{
		Name: s.cookieName(), Value: p.secret + "." + p.stamp, Path: "/", MaxAge: cookieAge,
		HttpOnly: true, Secure: s.cert != nil,
		SameSite: http.SameSiteLaxMode, // a link that another app opens must find the seat again
	})
}
