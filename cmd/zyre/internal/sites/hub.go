package sites

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
)

const (
	natsPort  = 4222
	startTime = 10 * time.Second
	loginTime = 10 * time.Second // for TLS, and again for the password
)

// startHub starts a NATS server at an address, or with a configuration file.
func startHub(cmd *cobra.Command, at string) (*server.Server, error) {
	opts := &server.Options{Port: natsPort}
	isFile := false
	if info, err := os.Stat(at); err == nil && !info.IsDir() {
		isFile = true
		if opts, err = server.ProcessConfigFile(at); err != nil {
			return nil, fmt.Errorf("--hub: %w", err)
		}
	} else {
		host, port, err := net.SplitHostPort(at)
		n, badPort := strconv.Atoi(port)
		if err != nil || badPort != nil || n < 0 || n > cli.MaxPort {
			return nil, cli.Usagef("--hub %q: want host:port, such as :4222, or a configuration file that exists", at)
		}
		opts.Host = host
		opts.Port = cmp.Or(n, server.RANDOM_PORT)
	}
	opts.NoSigs = true
	// By default, the server drops clients whose link is slow or far.
	opts.WriteTimeout = cmp.Or(opts.WriteTimeout, server.WriteTimeoutPolicyRetry)
	opts.TLSTimeout = cmp.Or(opts.TLSTimeout, loginTime.Seconds())
	opts.AuthTimeout = cmp.Or(opts.AuthTimeout, opts.TLSTimeout+loginTime.Seconds())
	s, err := server.NewServer(opts)
	if err != nil {
		return nil, fmt.Errorf("--hub: %w", err)
	}
	if isFile {
		s.ConfigureLogger()
	} else {
		s.SetLogger(&errorLog{cmd: cmd}, false, false)
	}
	s.Start()
	if !s.ReadyForConnections(startTime) {
		s.Shutdown()
		return nil, fmt.Errorf("--hub %s: the NATS server does not start: is the port taken?", at)
	}
	listening(cmd, s.ClientURL(), !isFile)
	return s, nil
}

// errorLog prints the server's errors.
type errorLog struct{ cmd *cobra.Command }

func (l *errorLog) Noticef(string, ...any) {}
func (l *errorLog) Debugf(string, ...any)  {}
func (l *errorLog) Tracef(string, ...any)  {}

// Warnf prints a warning.
func (l *errorLog) Warnf(format string, args ...any) { l.print(format, args) }

// Errorf prints an error.
func (l *errorLog) Errorf(format string, args ...any) { l.print(format, args) }

// Fatalf prints an error after which the server does not work. It does not end the program.
func (l *errorLog) Fatalf(format string, args ...any) { l.print(format, args) }

func (l *errorLog) print(format string, args []any) {
	l.cmd.PrintErrln("zyre: NATS server: " + cli.Escape(fmt.Sprintf(format, args...)))
}
