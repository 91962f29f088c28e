package page

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/disk/textfile"
)

// policy is the Content-Security-Policy. It allows only resources from this server.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// guard sets security headers and authorizes requests.
//
// If a token is configured, a request must present it in an Authorization header, in a cookie, or
// as ?token=, which is then exchanged for a cookie. Otherwise the request's Host must be an IP
// address, a loopback name or one of hosts, to prevent DNS rebinding.
type guard struct {
	token string
	hosts []string
	next  http.Handler
}

func (g *guard) handler() http.Handler {
	want := sha256.Sum256([]byte(textfile.Token(g.token)))
	// Each page on a host has its own cookie.
	name := sha256.Sum256(append([]byte("cookie "), g.token...))
	cookie := "zyre-page-" + hex.EncodeToString(name[:4])
	knows := func(said string) bool {
		got := sha256.Sum256([]byte(textfile.Token(said)))
		return subtle.ConstantTimeCompare(got[:], want[:]) == 1
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("Cache-Control", "no-cache")
		said := r.URL.Query().Get("token")
		switch {
		case g.token == "" && !g.allows(r.Host):
			http.Error(w, fmt.Sprintf("host name %.80q is not allowed: open the page by its IP address, or allow the "+
				"name with --http-host", r.Host),
				http.StatusMisdirectedRequest)
		case g.token == "":
			g.next.ServeHTTP(w, r)
		case said != "" && knows(said):
			http.SetCookie(w, &http.Cookie{
				// Lax, so that links on other sites work.
				Name: cookie, Value: url.PathEscape(said), Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode, Secure: r.TLS != nil,
			})
			h.Set("Location", "./") // relative, so that it works below the path of a proxy
			w.WriteHeader(http.StatusSeeOther)
		case !admitted(r, cookie, knows):
			h.Set("WWW-Authenticate", "Bearer")
			http.Error(w, "this page needs the collector's token: open it as http://HOST:PORT/?token=TOKEN, "+
				"or send Authorization: Bearer TOKEN", http.StatusUnauthorized)
		default:
			g.next.ServeHTTP(w, r)
		}
	})
}

// allows reports whether a request without a token may use this Host.
func (g *guard) allows(host string) bool {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	if _, err := netip.ParseAddr(strings.Trim(host, "[]")); err == nil || host == "localhost" || strings.HasSuffix(host, ".localhost") {
		return true
	}
	return slices.ContainsFunc(g.hosts, func(name string) bool { return host != "" && strings.EqualFold(name, host) })
}

func admitted(r *http.Request, cookie string, knows func(string) bool) bool {
	const scheme = "Bearer "
	if a := r.Header.Get("Authorization"); len(a) > len(scheme) && knows(a[len(scheme):]) {
		return true
	}
	c, err := r.Cookie(cookie)
	if err != nil {
		return false
	}
	said, err := url.PathUnescape(c.Value)
	return err == nil && knows(said)
}
