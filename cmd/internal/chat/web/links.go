package web

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/link/netif"
)

// listenAddress returns Options.Address as HOST:PORT.
func listenAddress(address string) (string, error) {
	full := address
	if !strings.Contains(address, ":") {
		full = ":" + address
	}
	_, port, splitErr := net.SplitHostPort(full)
	_, portErr := strconv.ParseUint(port, 10, 16)
	if splitErr != nil || portErr != nil {
		return "", fmt.Errorf("--web %q is invalid: use a port up to 65535, or an address with a port, such as :8080 or 192.168.1.20:8080", address)
	}
	return full, nil
}

// hostName returns a host without port, brackets and final dot, in lower case.
func hostName(host string) string {
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	return strings.ToLower(strings.TrimSuffix(strings.Trim(host, "[]"), "."))
}

var dnsName = regexp.MustCompile(`^[a-z0-9_-]+(\.[a-z0-9_-]+)*$`)

// ownNames returns this host's names, from the system and from the options.
func ownNames(opt Options) ([]string, error) {
	names := []string{"localhost"}
	for _, host := range opt.Hosts {
		name := hostName(host)
		isHost := dnsName.MatchString(name) || isAddress(name)
		if !isHost || strings.Contains(host, "/") {
			return nil, fmt.Errorf("--web-host %q is invalid: use a host name, such as chat.example.org", host)
		}
		names = append(names, name)
	}
	if typed, _, _ := net.SplitHostPort(opt.Address); typed != "" {
		names = append(names, hostName(typed))
	}
	if name, err := os.Hostname(); err == nil {
		short, _, _ := strings.Cut(hostName(name), ".")
		names = append(names, hostName(name), short, short+".local")
	}
	return names, nil
}

func isAddress(host string) bool {
	_, err := netip.ParseAddr(host)
	return err == nil
}

func isLoopback(host string) bool { return host == "localhost" || net.ParseIP(host).IsLoopback() }

// isOwnHost checks a request's Host to prevent DNS rebinding. IP addresses are always safe: a foreign site
// can point its own name at this server, but the browser then sends that name.
func (s *Server) isOwnHost(host string) bool {
	name := hostName(host)
	return isAddress(name) || slices.Contains(s.names, name) || s.isCertified(name)
}

func (s *Server) isCertified(host string) bool {
	return s.cert != nil && s.cert.VerifyHostname(host) == nil
}

// URLs returns at least one link that admits guests, the best one for a phone first. The links change with
// this host's addresses.
func (s *Server) URLs() []string {
	link := url.URL{Scheme: "http", Path: "/", RawQuery: tokenParameter + "=" + s.currentToken()}
	if s.cert != nil {
		link.Scheme = "https"
	}
	var links []string
	for _, host := range s.linkHosts() {
		link.Host = net.JoinHostPort(host, strconv.Itoa(s.address.Port))
		if !slices.Contains(links, link.String()) {
			links = append(links, link.String())
		}
	}
	return links
}

// linkHosts returns the hosts of the links, best first.
func (s *Server) linkHosts() []string {
	var hosts []string
	if typed, _, _ := net.SplitHostPort(s.opt.Address); typed != "" && !isAddress(typed) {
		hosts = append(hosts, hostName(typed))
	}
	if s.address.IP.IsUnspecified() {
		interfaces, _ := netif.List() // Warnings reports that there is no address
		hosts = append(hosts, reachableHosts(s.chat.Node().Endpoints(), interfaces, defaultSources())...)
	} else {
		hosts = append(hosts, s.address.IP.String())
	}
	if s.address.IP.IsLoopback() {
		return hosts
	}
	var named []string // these come first, because they survive a change of address
	for _, name := range s.opt.Hosts {
		named = append(named, hostName(name))
	}
	hosts = append(named, hosts...)
	if s.cert != nil {
		hosts = append(hosts, slices.DeleteFunc(slices.Clone(s.cert.DNSNames), func(name string) bool { return !dnsName.MatchString(name) })...)
	}
	slices.SortStableFunc(hosts, func(a, b string) int { return cmp.Compare(s.rank(a), s.rank(b)) })
	return hosts
}

// rank is lower for the better host of a link.
func (s *Server) rank(host string) int {
	switch {
	case isLoopback(host):
		return 3
	case s.isCertified(host):
		return 0
	case strings.Contains(host, ":") && !slices.Contains(s.names, host):
		return 2 // an IPv6 address is long, and often temporary
	}
	return 1
}

// defaultSources returns the local addresses of the default routes. It only consults the routing table: the
// destinations are reserved for documentation, and nothing is sent to them.
func defaultSources() []netip.Addr {
	return []netip.Addr{netif.SourceFor(netip.MustParseAddr("203.0.113.1")), netif.SourceFor(netip.MustParseAddr("2001:db8::1"))}
}

// reachableHosts returns the addresses among a node's endpoints that a browser on another machine can use. It
// falls back to the addresses of all interfaces, and then to loopback. The interface of a default route comes
// first, except that VPNs and container bridges come last, because phones are rarely on those.
func reachableHosts(endpoints []string, interfaces []netif.Interface, defaults []netip.Addr) []string {
	var ofNode, ofInterfaces []string
	for _, endpoint := range endpoints {
		ofNode = append(ofNode, hostName(strings.TrimPrefix(endpoint, "tcp://")))
	}
	rank := map[string]int{}
	for _, i := range interfaces {
		isDefault := slices.ContainsFunc(i.Addrs, func(p netip.Prefix) bool { return slices.Contains(defaults, p.Addr()) })
		for _, prefix := range i.Addrs {
			host := prefix.Addr().String()
			if i.Flags&net.FlagUp != 0 {
				ofInterfaces = append(ofInterfaces, host)
			}
			switch {
			case netif.Virtual(i.Name) != "":
				rank[host] = 1
			case isDefault:
				rank[host] = -1
			}
		}
	}
	isUnusable := func(host string) bool {
		needsZone := strings.HasPrefix(host, "fe80:") // browsers do not support IPv6 zones
		return host == "" || isLoopback(host) || needsZone
	}
	for _, hosts := range [][]string{ofNode, ofInterfaces} {
		if hosts = slices.DeleteFunc(hosts, isUnusable); len(hosts) > 0 {
			slices.SortStableFunc(hosts, func(a, b string) int { return cmp.Compare(rank[a], rank[b]) })
			return hosts
		}
	}
	return []string{"127.0.0.1"}
}

// Warnings returns what the host should know about the link, in whole sentences.
func (s *Server) Warnings() []string {
	if s.address.IP.IsLoopback() && len(s.opt.Hosts) > 0 {
		return s.proxyWarnings()
	}
	var warnings []string
	best := s.linkHosts()[0]
	switch {
	case s.address.IP.IsLoopback():
		warnings = append(warnings, fmt.Sprintf("Only this machine can open the link. For phones, use --web :%d.", s.address.Port))
	case isLoopback(best):
		warnings = append(warnings, "This machine has no network address, so no phone can open the link.")
	}
	switch {
	case s.cert == nil:
		warnings = append(warnings, "Plain HTTP can be read by others on this network. For HTTPS, use --web-cert and --web-key.")
	case !s.isCertified(best):
		warnings = append(warnings, fmt.Sprintf("The certificate is not valid for %s, so browsers will show a warning.", best))
	}
	return warnings
}

// proxyWarnings is like Warnings for a server behind a proxy, whose scheme and port only the host knows.
func (s *Server) proxyWarnings() []string {
	link := url.URL{Scheme: "https", Host: s.opt.Hosts[0], Path: "/", RawQuery: tokenParameter + "=" + s.currentToken()}
	return []string{
		fmt.Sprintf("Only this machine can open the link below. Give guests %s with the scheme and port of your proxy.", &link),
		"Plain HTTP can be read by others on this network, so let the proxy serve HTTPS.",
	}
}
