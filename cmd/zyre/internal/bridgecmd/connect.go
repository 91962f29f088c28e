package bridgecmd

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	redialTime = 500 * time.Millisecond // between attempts to reach a server that is not up
	remindTime = time.Minute            // between lines that say so
)

// jsonWaiting is the line of --json for a server that cannot be reached yet.
type jsonWaiting struct {
	Type   string `json:"type"`
	Site   string `json:"site"`
	Reason string `json:"reason"`
}

// connect starts the bridge. It waits for a server that is not up, but not for one that refuses it.
func (c *command) connect(ctx context.Context, cmd *cobra.Command, node *zyre.Node, out *console.Printer) (*bridge.Bridge, error) {
	var told time.Time
	for {
		cfg := c.cfg
		cfg.Options = slices.Concat(cfg.Options, c.login.options())
		br, err := bridge.Connect(ctx, node, cfg)
		if err == nil || ctx.Err() != nil {
			return br, err
		}
		if variables := c.login.dropUnwanted(err); len(variables) > 0 {
			cmd.PrintErrf("zyre: ignoring %s: %s\n", strings.Join(variables, ", "), lacks(err))
			continue
		}
		if !isDown(err) {
			return nil, withAdvice(err)
		}
		if told.IsZero() || time.Since(told) >= remindTime {
			told = time.Now()
			reason := strings.TrimPrefix(err.Error(), "bridge: ")
			cmd.PrintErrf("zyre: waiting for the NATS server: %s\n", console.Escape(reason))
			out.Object(jsonWaiting{Type: "WAITING", Site: cfg.Site, Reason: reason})
			_ = out.Flush() // reported at the end
		}
		// Events that nobody receives would pile up, and delay other nodes.
		pause, cancel := context.WithTimeout(ctx, redialTime)
		err = console.Follow(pause, node, out, func(*zyre.Event) error { return nil })
		<-pause.Done()
		cancel()
		if err != nil {
			return nil, err
		}
	}
}

// lacks says what a server does not offer.
func lacks(err error) string {
	if errors.Is(err, nats.ErrSecureConnWanted) {
		return "the NATS server has no TLS; a URL with tls:// insists on it"
	}
	return "the NATS server has no users with NKeys"
}

// isDown reports whether err may pass by itself, because the server, its name or the network is not
// up. A proxy in front of such a server accepts a connection, and ends it.
func isDown(err error) bool {
	if network := (*net.OpError)(nil); errors.As(err, &network) {
		malformed := (*net.AddrError)(nil)
		isAlert := network.Op == "remote error" || network.Op == "local error" // of TLS
		return !isAlert && !errors.As(err, &malformed)
	}
	passing := []error{nats.ErrNoServers, nats.ErrTimeout, nats.ErrMaxConnectionsExceeded, io.EOF, io.ErrUnexpectedEOF}
	return slices.ContainsFunc(passing, func(target error) bool { return errors.Is(err, target) })
}

// withAdvice names the flags that can mend an error.
func withAdvice(err error) error {
	text := err.Error()
	switch {
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("%w; name the authority of the server's certificate with --tlsca", err)
	case strings.Contains(text, "remote error: tls: ") && strings.Contains(text, "certificate"):
		return fmt.Errorf("%w; give --tlscert and --tlskey that the server accepts", err)
	case errors.Is(err, nats.ErrSecureConnWanted):
		return errors.New("the NATS server has no TLS: set it up there, or use nats:// without --tlsca and --tlscert")
	case errors.Is(err, nats.ErrAuthorization):
		return fmt.Errorf("%w; check user:password@ in the URL, --creds or --nkey", err)
	}
	return err
}
