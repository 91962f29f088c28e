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
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	redialTime = 500 * time.Millisecond // between attempts to reach a server that is down
	remindTime = time.Minute            // between "waiting" messages
)

// jsonWaiting is the --json output for a server that is not reachable yet.
type jsonWaiting struct {
	Type   string `json:"type"`
	Site   string `json:"site"`
	Reason string `json:"reason"`
}

// connect starts the bridge. It retries while the server is down, but fails if the server rejects
// the connection.
func (c *command) connect(ctx context.Context, cmd *cobra.Command, node *zyre.Node, out *console.Printer) (*bridge.Bridge, error) {
	var lastReport time.Time
	for {
		cfg := c.cfg
		cfg.Options = slices.Concat(cfg.Options, c.login.options())
		br, err := bridge.Connect(ctx, node, cfg)
		if err == nil || ctx.Err() != nil {
			return br, err
		}
		if variables := c.login.dropUnwanted(err); len(variables) > 0 {
			cmd.PrintErrf("zyre: ignoring %s: %s\n", strings.Join(variables, ", "), missingFeature(err))
			continue
		}
		if !isDown(err) {
			return nil, withAdvice(err)
		}
		if lastReport.IsZero() || time.Since(lastReport) >= remindTime {
			lastReport = time.Now()
			reason := strings.TrimPrefix(err.Error(), "bridge: ")
			cmd.PrintErrf("zyre: waiting for the NATS server: %s\n", console.Escape(reason))
			out.Object(jsonWaiting{Type: "WAITING", Site: cfg.Site, Reason: reason})
			_ = out.Flush() // The final Flush reports the error.
		}
		// Drain events while waiting, or they would pile up and slow down other nodes.
		pause, cancel := context.WithTimeout(ctx, redialTime)
		err = console.Follow(pause, node, out, func(*zyre.Event) error { return nil })
		<-pause.Done()
		cancel()
		if err != nil {
			return nil, err
		}
	}
}

// missingFeature describes the server feature that err reports as missing.
func missingFeature(err error) string {
	if errors.Is(err, nats.ErrSecureConnWanted) {
		return "the hub in this process does not use TLS"
	}
	return "the NATS server has no NKey users"
}

// isDown reports whether err may be temporary because the server, DNS or the network is down. A
// proxy in front of a stopped server accepts the connection and then closes it.
func isDown(err error) bool {
	if network, ok := errors.AsType[*net.OpError](err); ok {
		malformed := (*net.AddrError)(nil)
		isAlert := network.Op == "remote error" || network.Op == "local error" // TLS alerts
		return !isAlert && !errors.As(err, &malformed)
	}
	passing := []error{nats.ErrNoServers, nats.ErrTimeout, nats.ErrMaxConnectionsExceeded, io.EOF, io.ErrUnexpectedEOF}
	return slices.ContainsFunc(passing, func(target error) bool { return errors.Is(err, target) })
}

// withAdvice adds the flags that can fix err to its message.
func withAdvice(err error) error {
	text := err.Error()
	switch {
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("%w; pass the CA certificate of the server with --tlsca", err)
	case strings.Contains(text, "remote error: tls: ") && strings.Contains(text, "certificate"):
		return fmt.Errorf("%w; pass a client certificate that the server accepts with --tlscert and --tlskey", err)
	case errors.Is(err, nats.ErrSecureConnWanted):
		return errors.New("the NATS server does not support TLS: enable it on the server, or use nats:// without --tlsca, --tlscert, NATS_CA and NATS_CERT")
	case errors.Is(err, nats.ErrAuthorization):
		return fmt.Errorf("%w; check user:password@ in the URL, --creds or --nkey", err)
	}
	return err
}
