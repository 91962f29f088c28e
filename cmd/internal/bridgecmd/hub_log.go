package bridgecmd

import (
	"fmt"
	"io"
	"math"
	"os"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats-server/v2/logger"
	"github.com/nats-io/nats-server/v2/server"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// setLogger configures logging as the file specifies. Without a file, only warnings and errors are
// logged.
func (h *natsHub) setLogger(opts *server.Options) error {
	var log server.Logger = &streamLog{stderr: h.stderr, isBrief: true}
	if h.file != "" {
		var err error
		if log, err = openLog(opts, h.stderr); err != nil {
			return err
		}
	}
	h.server.SetLoggerV2(filteredLog{log, &h.hasFailed}, opts.Debug, opts.Trace, opts.TraceVerbose)
	return nil
}

func openLog(opts *server.Options, stderr io.Writer) (server.Logger, error) {
	utc := logger.LogUTC(opts.LogtimeUTC)
	switch {
	case opts.LogFile != "":
		// The logger would exit the program if it could not open the file.
		file, err := disk.OS.OpenFile(opts.LogFile, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o640)
		if err != nil {
			return nil, fmt.Errorf("log_file: %w", err)
		}
		_ = file.Close() // Nothing was written.
		log := logger.NewFileLogger(opts.LogFile, opts.Logtime, opts.Debug, opts.Trace, true, utc)
		if opts.LogSizeLimit > 0 {
			err = log.SetSizeLimit(opts.LogSizeLimit)
		}
		if opts.LogMaxFiles > 0 && err == nil {
			err = log.SetMaxNumFiles(int(min(opts.LogMaxFiles, math.MaxInt32)))
		}
		return log, err
	case opts.RemoteSyslog != "":
		return logger.NewRemoteSysLogger(opts.RemoteSyslog, opts.Debug, opts.Trace), nil
	case opts.Syslog:
		return logger.NewSysLogger(opts.Debug, opts.Trace), nil
	}
	return &streamLog{stderr: stderr, colors: console.PaletteOf(stderr), hasTime: opts.Logtime, isUTC: opts.LogtimeUTC}, nil
}

// streamLog has the format of the server's own logger for standard error. That one writes to the file
// directly, so a blocked reader would stall the server.
type streamLog struct {
	stderr         io.Writer
	colors         console.Palette
	hasTime, isUTC bool
	isBrief        bool // print only problems, in the format of zyre's own messages; colors must be off
}

func (l *streamLog) Noticef(format string, args ...any) { l.print(l.colors.Good("INF"), format, args) }
func (l *streamLog) Warnf(format string, args ...any)   { l.print(l.colors.Alarm("WRN"), format, args) }
func (l *streamLog) Errorf(format string, args ...any)  { l.print(l.colors.Bad("ERR"), format, args) }
func (l *streamLog) Fatalf(format string, args ...any)  { l.print(l.colors.Bad("FTL"), format, args) }
func (l *streamLog) Debugf(format string, args ...any)  { l.print(l.colors.Name("DBG"), format, args) }
func (l *streamLog) Tracef(format string, args ...any)  { l.print(l.colors.Faint("TRC"), format, args) }

func (l *streamLog) print(level, format string, args []any) {
	if l.isBrief {
		if level == "WRN" || level == "ERR" || level == "FTL" {
			fmt.Fprintln(l.stderr, "zyre: NATS server: "+console.Escape(fmt.Sprintf(format, args...)))
		}
		return
	}
	now := time.Now()
	if l.isUTC {
		now = now.UTC()
	}
	stamp := ""
	if l.hasTime {
		stamp = now.Format("2006/01/02 15:04:05.000000 ")
	}
	fmt.Fprintf(l.stderr, "[%d] %s[%s] %s\n", os.Getpid(), stamp, level, fmt.Sprintf(format, args...))
}

// loginLine matches a client's CONNECT message in a trace. The server's own redaction stops at the
// first comma, quote or brace in a password.
var loginLine = regexp.MustCompile(`(?is)\[CONNECT\s.*`)

// filteredLog removes passwords and a spurious error from a log.
type filteredLog struct {
	server.Logger
	hasFailed *atomic.Bool
}

// Fatalf logs an error that keeps the server from starting, and records it.
func (l filteredLog) Fatalf(format string, args ...any) {
	l.hasFailed.Store(true)
	l.Logger.Fatalf(format, args...)
}

// Tracef logs a protocol message, with credentials removed.
func (l filteredLog) Tracef(format string, args ...any) {
	l.Logger.Tracef("%s", loginLine.ReplaceAllString(fmt.Sprintf(format, args...), "[CONNECT]"))
}

// Errorf logs an error, except the harmless one that the host can only advertise its loopback
// address.
func (l filteredLog) Errorf(format string, args ...any) {
	if !strings.HasSuffix(format, "can not be resolved properly") {
		l.Logger.Errorf(format, args...)
	}
}

// Close closes the log file, if any. The server calls it when its logger is replaced.
func (l filteredLog) Close() error {
	if file, ok := l.Logger.(io.Closer); ok {
		return file.Close()
	}
	return nil
}
