package collector

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/defaultlog"
	"github.com/zyremesh/go-zyre/internal/base/preset"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// Sink stores records.
type Sink interface {
	// Append atomically stores one or more records, given in order of arrival. If it returns nil, the
	// records must be durable. If it returns an error, it must have stored none of them, and it is
	// called again with the same records. Calls are never concurrent. Append may retain the records, but
	// not the slice. ctx is canceled when Close stops waiting. Reporters are told that the Collector cannot
	// store, unless the error matches store.ErrBusy.
	Append(ctx context.Context, records []zrelog.Record) error
}

// Resumer is a Sink that may already contain records. The Collector queries it when the first record of
// a node's run arrives, in order to detect duplicates and gaps. Last may be called concurrently.
type Resumer interface {
	Sink
	// Last returns the largest stored Seq of a node's run, or 0.
	Last(ctx context.Context, node zre.ID, run int64) (seq uint64, err error)
}

// Config configures a Collector. Only Sink is required.
type Config struct {
	// Node configures the Collector's node. The Collector adds the X-ZRELOG header.
	Node zyre.Config
	// Listen is the address on which to accept reporters, in the format of zyre.Config.Listen. The
	// default is a free port on the node's addresses.
	Listen string
	// Advertise is the endpoint (tcp://host:port) announced to reporters. Set it if it differs from the
	// listen address, for example behind NAT or in a container.
	Advertise string
	// Sink stores the records.
	Sink Sink
	// Duplicate, if not nil, is called with each record that is discarded because it was stored before, as happens
	// when nodes resend their buffers. It must not block, call the Collector, or retain r.
	Duplicate func(r zrelog.Record)
	// Level is the least severe level to collect. If zero, all levels are collected. Setting it disables
	// gap detection.
	Level zrelog.Level
	// Keep is the age at which the caller deletes records from Sink, or zero. A line that is already older when it
	// arrives gets zrelog.FileByArrival, with a warning.
	Keep time.Duration
	// Report configures the reporter of the Collector's own node, which reports to Sink and to other
	// collectors. Its Tap is ignored.
	Report zrelog.Options

	// Records and Bytes limit the queue of records waiting for Sink. The defaults are DefaultRecords and
	// DefaultBytes. Records of the Collector's own node cannot wait, and may fill it to twice these limits.
	Records, Bytes int
	// Batch is the maximum number of records per call of Append. The default is DefaultBatch.
	Batch int
	// Logger logs problems with reporters and with Sink. The default is Node.Logger. If that is nil
	// too, warnings and errors go to slog.Default.
	Logger *slog.Logger
}

// The default values of [Config].
const (
	DefaultRecords = 64 << 10
	DefaultBytes   = 32 << 20
	DefaultBatch   = 4096
)

var errNoSink = errors.New("collector: Config.Sink is nil: set it to the store for the records")

func (c Config) withDefaults() (Config, error) {
	if c.Sink == nil {
		return c, errNoSink
	}
	preset.Set(&c.Records, DefaultRecords)
	preset.Set(&c.Bytes, DefaultBytes)
	preset.Set(&c.Batch, DefaultBatch)
	c.Logger = defaultlog.Or(cmp.Or(c.Logger, c.Node.Logger))
	if c.Advertise != "" {
		if _, err := zre.ParseEndpoint(c.Advertise); err != nil {
			return c, fmt.Errorf("collector: Config.Advertise is %q: expected tcp://host:port: %w", c.Advertise, err)
		}
	}
	return c, nil
}
