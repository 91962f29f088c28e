package usertext

import (
	"errors"
	"net/url"
	"regexp"
	"strings"
)

// ErrMalformedNATSURL is returned for text that is not a URL. It quotes nothing, because any part may be a password.
var ErrMalformedNATSURL = errors.New("expected a URL such as nats://hub:4222 or tls://user:password@hub:4222")

var (
	scheme   = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9+.-]*://`)
	withUser = regexp.MustCompile(`^[^,:@]+:[^,@]*@`)
	withPort = regexp.MustCompile(`@[^@,]+:[0-9]+\s*$`)
)

// NATSServers is a list of URLs.
type NATSServers struct {
	URLs    string // for the NATS client, with users and passwords escaped
	Hosts   string // for display; omits everything before the last "@"
	HasUser bool   // true if a URL has a user or a token
}

// ParseNATSURLs parses a comma-separated list of URLs. Everything between the scheme and the last "@" of a URL is a
// token, or a user and a password. Percent escapes in that part are decoded only if it is already valid in a
// URL.
func ParseNATSURLs(text string) (NATSServers, error) {
	var s NATSServers
	var urls, hosts []string
	for _, one := range split(text) {
		prefix := scheme.FindString(one)
		at := strings.LastIndexByte(one, '@')
		address := one[max(at+1, len(prefix)):]
		u, err := url.Parse("//" + address)
		hasUserWithoutHost := err == nil && u.Host == "" && at >= 0
		if err != nil || hasUserWithoutHost || hasExtraColon(prefix, address) {
			return NATSServers{}, ErrMalformedNATSURL
		}
		user := ""
		if at >= 0 {
			user = escapeCredentials(one[len(prefix):at]) + "@"
			s.HasUser = true
			hosts = nil
		}
		urls = append(urls, prefix+user+address)
		hosts = append(hosts, u.Host)
	}
	s.URLs = strings.Join(urls, ",")
	s.Hosts = strings.Join(hosts, ", ")
	return s, nil
}

// hasExtraColon reports whether an address has a colon besides that of its port. Such an address is
// probably a user and a password with a missing "@". An IPv6 address in brackets and the path of a
// WebSocket may have more.
func hasExtraColon(prefix, address string) bool {
	if strings.HasPrefix(address, "[") {
		_, address, _ = strings.Cut(address, "]")
	}
	if strings.HasPrefix(strings.ToLower(prefix), "ws") {
		address, _, _ = strings.Cut(address, "/")
	}
	return strings.Count(address, ":") > 1
}

// split cuts text at the commas that are not a part of a password.
func split(text string) (urls []string) {
	start := 0
	for i, r := range text + "," {
		isInPassword := r == ',' && i < len(text) && !separates(text[start:i], strings.TrimSpace(text[i+1:]))
		if r != ',' || isInPassword {
			continue
		}
		if one := strings.TrimSpace(text[start:i]); one != "" {
			urls = append(urls, one)
		}
		start = i + 1
	}
	return urls
}

// separates reports whether a comma between two texts ends a URL.
func separates(before, after string) bool {
	if !strings.Contains(after, "@") || scheme.MatchString(after) || withPort.MatchString(before) {
		return true
	}
	before = strings.TrimSpace(before)
	user, _, found := strings.Cut(scheme.ReplaceAllString(before, ""), "@")
	sameUser := strings.HasPrefix(after, user+"@")
	sameForm := !scheme.MatchString(before) && withUser.MatchString(after)
	areAlike := sameUser || sameForm
	return found && areAlike
}

// escapeCredentials encodes a token, or a user and a password, for use in a list of URLs.
func escapeCredentials(text string) string {
	user := url.User(text)
	if name, password, found := strings.Cut(text, ":"); found {
		user = url.UserPassword(name, password)
	}
	if u, err := url.Parse("//" + text + "@host"); err == nil && !strings.ContainsAny(text, "/?#") {
		user = u.User
	}
	return strings.ReplaceAll(user.String(), ",", "%2C")
}
