package bridge

import (
	"cmp"
	"errors"
	"fmt"
	"net"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// connectError explains why a client could not connect, without revealing any part of a password.
func connectError(servers usertext.NATSServers, err error) error {
	server := "the NATS server"
	if servers.Hosts != "" {
		server += " at " + servers.Hosts
	}
	switch {
	case errors.Is(err, nats.ErrNoServers):
		return fmt.Errorf("cannot reach a NATS server at %s: start it, or correct the URL: %w", cmp.Or(servers.Hosts, nats.DefaultURL), err)
	case isAuthError(err) && servers.HasUser:
		return fmt.Errorf("%s rejected the user name or password: %w", server, err)
	case isAuthError(err):
		return fmt.Errorf("%s rejected the user: the credentials are wrong, missing or expired: %w", server, err)
	}
	return fmt.Errorf("connect to %s: %w", server, withoutAddress(err))
}

// isAuthError reports whether the server does not accept the user.
func isAuthError(err error) bool {
	for _, refusal := range []error{nats.ErrAuthorization, nats.ErrAuthExpired, nats.ErrAuthRevoked, nats.ErrAccountAuthExpired} {
		if errors.Is(err, refusal) {
			return true
		}
	}
	return false
}

// withoutAddress removes the address from a dial error. If a comma in a password was parsed as a URL
// separator, that address is part of the password.
func withoutAddress(err error) error {
	dial := (*net.OpError)(nil)
	if !errors.As(err, &dial) || dial.Op != "dial" {
		return err
	}
	cause := dial.Err
	if lookup, ok := errors.AsType[*net.DNSError](err); ok {
		hidden := *lookup
		hidden.Name = "of its name"
		cause = &hidden
	}
	return &net.OpError{Op: dial.Op, Net: dial.Net, Err: cause}
}
