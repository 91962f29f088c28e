package bridgecmd

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
)

const (
	startTimeout = 10 * time.Second
	loginTimeout = 10 * time.Second // for TLS, and again for the password
)

// natsHub is a NATS server that runs in this process.
type natsHub struct {
	stderr  io.Writer
	file    string // empty if the hub has only an address
	server  *server.Server
	hangups chan os.Signal
	reloads sync.WaitGroup

	hasFailed atomic.Bool // the server has logged a fatal error
}

// startHub starts a NATS server. at is host:port or the path of a configuration file, which is
// reloaded on SIGHUP. Status messages and warnings go to stderr.
func startHub(stderr io.Writer, at string) (*natsHub, error) {
	h := &natsHub{stderr: stderr, hangups: make(chan os.Signal, 1)}
	var opts *server.Options
	var err error
	if isConfigFile(at) {
		h.file = at
		opts, err = readConfig(at)
	} else {
		opts, err = parseAddress(at)
	}
	if err != nil {
		return nil, fmt.Errorf("--hub: %w", err)
	}
	setDefaults(opts)
	h.server, err = server.NewServer(opts)
	if err != nil {
		return nil, fmt.Errorf("--hub %s: %s", at, withoutValues(err.Error()))
	}
	if err := h.setLogger(opts); err != nil {
		return nil, fmt.Errorf("--hub: %w", err)
	}
	lifecycle.NotifyHangups(h.hangups)
	h.server.Start()
	if h.hasFailed.Load() || !h.server.ReadyForConnections(startTimeout) {
		h.Close()
		return nil, fmt.Errorf("--hub %s: the NATS server did not start: is the port in use?", at)
	}
	fmt.Fprintf(stderr, "zyre: the NATS server is listening at %s\n", h.server.ClientURL())
	h.warnIfOpen(opts)
	h.reloads.Go(h.reloadOnHangup)
	return h, nil
}

func isConfigFile(at string) bool {
	info, err := os.Stat(at)
	return err == nil && !info.IsDir()
}

// InProcess returns an option that connects a client to the hub without a socket.
func (h *natsHub) InProcess() nats.Option { return nats.InProcessServer(h.server) }

// Close shuts down the server, and waits until it has stopped.
func (h *natsHub) Close() {
	signal.Stop(h.hangups)
	close(h.hangups)
	h.reloads.Wait()
	h.server.Shutdown()
	h.server.WaitForShutdown()
}

func parseAddress(at string) (*server.Options, error) {
	const expected = "expected host:port, such as :4222, or an existing configuration file"
	if strings.Contains(at, "@") || strings.Contains(at, "://") {
		return nil, console.Usagef("%s; pass a URL or user with --nats instead", expected)
	}
	host, port, err := net.SplitHostPort(at)
	n, badPort := strconv.Atoi(port)
	if err != nil || badPort != nil || n < 0 || n > math.MaxUint16 {
		return nil, console.Usagef("%s, but got %q", expected, at)
	}
	return &server.Options{Host: host, Port: cmp.Or(n, server.RANDOM_PORT)}, nil
}

func setDefaults(opts *server.Options) {
	opts.NoSigs = true
	opts.NoLog = true // The server must not replace the logger of setLogger.
	// By default, the server drops clients on slow or high-latency links.
	opts.WriteTimeout = cmp.Or(opts.WriteTimeout, server.WriteTimeoutPolicyRetry)
	opts.TLSTimeout = cmp.Or(opts.TLSTimeout, loginTimeout.Seconds())
	opts.AuthTimeout = cmp.Or(opts.AuthTimeout, opts.TLSTimeout+loginTimeout.Seconds())
}

// warnIfOpen warns if clients can connect without credentials. Call it after the server has
// processed opts, because the server adds an anonymous user if only its system account has users.
func (h *natsHub) warnIfOpen(opts *server.Options) {
	hasUsers := opts.Users != nil || opts.Nkeys != nil || opts.Username != "" || opts.Authorization != ""
	hasOperator := len(opts.TrustedOperators)+len(opts.TrustedKeys) > 0
	verifies := opts.TLSConfig != nil && opts.TLSConfig.ClientAuth == tls.RequireAndVerifyClientCert && !opts.AllowNonTLS
	advice := "see --hub FILE"
	if h.file != "" {
		advice = "add authorization { users: [...] } to " + console.Escape(h.file)
	}
	switch {
	case hasOperator || verifies:
	case !hasUsers:
		fmt.Fprintln(h.stderr, "zyre: the NATS server has no users: anyone who can reach this port has full access; "+advice)
	case opts.NoAuthUser != "":
		fmt.Fprintln(h.stderr, "zyre: anyone who can reach this port can connect without a password: the server has a "+
			"no_auth_user, or no users outside $SYS")
	}
	for _, name := range withoutPassword(opts) {
		fmt.Fprintf(h.stderr, "zyre: the user %q has no password, so anyone can log in with that name; set one in %s, "+
			"in quotes or in a non-empty variable\n",
			name, console.Escape(h.file))
	}
}

// withoutPassword returns the users who can log in without a password, except the no_auth_user.
func withoutPassword(opts *server.Options) (names []string) {
	if opts.TLSMap {
		return nil
	}
	if opts.Username != "" && opts.Password == "" {
		names = append(names, opts.Username)
	}
	for _, user := range opts.Users {
		if user.Password == "" && user.Username != opts.NoAuthUser {
			names = append(names, user.Username)
		}
	}
	slices.Sort(names)
	return names
}

func (h *natsHub) reloadOnHangup() {
	for range h.hangups {
		if err := h.reload(); err != nil {
			fmt.Fprintf(h.stderr, "zyre: reload failed, so the NATS server keeps its configuration: %s\n", console.Escape(err.Error()))
		}
	}
}

// reload applies the file to the running server.
func (h *natsHub) reload() error {
	if h.file == "" {
		return errors.New("there is no configuration file to reload; start the hub with --hub FILE to use one")
	}
	info, err := os.Stat(h.file)
	hasContent := err == nil && info.Size() != 0 && info.Mode().IsRegular()
	if err == nil && !hasContent {
		return fmt.Errorf("%s is empty or not a regular file", h.file)
	}
	opts, err := readConfig(h.file)
	if err != nil {
		return err
	}
	setDefaults(opts)
	if err := h.server.CheckReloadOptions(opts.Clone()); err != nil {
		return h.reloadError(err)
	}
	if err := h.setLogger(opts); err != nil {
		return err
	}
	if err := h.server.ReloadOptions(opts); err != nil {
		return h.reloadError(err)
	}
	fmt.Fprintf(h.stderr, "zyre: the NATS server has reloaded %s\n", console.Escape(h.file))
	h.warnIfOpen(opts)
	return nil
}

func (h *natsHub) reloadError(err error) error {
	if errors.Is(err, server.ErrConfigReloadNotSupported) {
		return fmt.Errorf("%s: %s: restart the hub to apply this change", h.file, withoutValues(err.Error()))
	}
	return fmt.Errorf("%s: %s", h.file, withoutValues(err.Error()))
}
