package web

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// pagePolicy is the Content-Security-Policy of the page. It allows only the page's own resources, and
// blobs for previews of a guest's photos. The WebSocket is listed explicitly because some browsers do not
// count it as 'self'.
const pagePolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob:; connect-src 'self'%s; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// guard sets the security headers, and rejects any request with a foreign Host or Origin, or without the
// token or a valid pass.
func (s *Server) guard(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !s.begin() {
			http.Error(w, "The chat has ended.", http.StatusServiceUnavailable)
			return
		}
		defer s.running.Done()
		h := w.Header()
		h.Set("Content-Security-Policy", fmt.Sprintf(pagePolicy, s.socketSource(r.Host)))
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("X-Frame-Options", "DENY")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("Cache-Control", "no-store")
		switch {
		case s.window != nil:
			s.window.guard(next, idleTimeoutWriter{w}, r)
		case !s.isOwnHost(r.Host):
			http.Error(w, fmt.Sprintf("This chat is not available under the host name %.80q. Open it by its address, or ask the host to allow the name with --web-host.", r.Host),
				http.StatusForbidden)
		case !hasOwnOrigin(r):
			http.Error(w, "This chat accepts requests only from its own page.", http.StatusForbidden)
		case s.admit(w, r):
			next.ServeHTTP(idleTimeoutWriter{w}, r)
		case r.URL.Query().Has(deviceParameter), r.URL.Path == "/api/device":
			refuseVisit(w, r, deviceLinkGone)
		case r.URL.Query().Has(tokenParameter):
			refuseVisit(w, r, "This link is outdated or incomplete. Ask the host of the chat for the current link or QR code.")
		default:
			refuseVisit(w, r, "This chat needs an invitation. Ask its host for the current link or QR code.")
		}
	})
}

// socketSource returns the page's WebSocket as an additional policy source, or "" if the host cannot be
// written in a policy.
func (s *Server) socketSource(host string) string {
	switch {
	case !dnsName.MatchString(strings.Replace(host, ":", ".", 1)) || strings.Contains(host, "_"):
		return ""
	case s.cert != nil:
		return " wss://" + host
	}
	return " ws://" + host
}

// hasOwnOrigin protects against cross-site requests. Only a plain GET or HEAD may omit Origin.
func hasOwnOrigin(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin == "" {
		return onlyReads(r)
	}
	u, err := url.Parse(origin)
	return err == nil && strings.EqualFold(u.Host, r.Host)
}

// onlyReads reports whether a request is a GET or HEAD that does not open a WebSocket.
// The WebSocket library accepts any of several Upgrade headers, so all of them count.
func onlyReads(r *http.Request) bool {
	isGet := r.Method == http.MethodGet || r.Method == http.MethodHead
	return isGet && strings.Join(r.Header.Values("Upgrade"), "") == ""
}

// refusalPage wraps an error in HTML, because phones show plain text in a tiny font.
const refusalPage = `<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>zyre chat</title>
<h1>zyre chat</h1>
<p>%s</p>
</html>
`

// refuseVisit answers a request without an invitation. The reason must be free of markup.
func refuseVisit(w http.ResponseWriter, r *http.Request, reason string) {
	if !strings.Contains(r.Header.Get("Accept"), "text/html") {
		http.Error(w, reason, http.StatusForbidden)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(http.StatusForbidden)
	fmt.Fprintf(w, refusalPage, reason)
}
