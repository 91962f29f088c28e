package collector

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/zyremesh/go-zyre/internal/preset"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// Sink stores records.
type Sink interface {
	// Append stores one or more records, in the order of their arrival. If it returns
	// nil, they must not be lost. If it returns an error, it must have stored none of
	// them, and is called again with the same records. Only one goroutine calls it at a
	// time. It may keep the records, but not the slice. ctx ends when Close stops
	// waiting.
	Append(ctx context.Context, records []zrelog.Record) error
}

// Resumer is a Sink that may have earlier records. The Collector asks it when the first
// record of a node's run arrives, so that it finds duplicates and gaps. Several
// goroutines may call it.
type Resumer interface {
	Sink
	// Last returns the largest stored Seq of a node's run, or 0.
	Last(ctx context.Context, node zre.ID, run int64) (seq uint64, err error)
}

// Config is the configuration of a Collector. Only Sink is required.
type Config struct {
	// Node is the configuration of the Collector's node. The Collector sets its header
	// X-ZRELOG.
	Node zyre.Config
	// Listen is the address for reporters, as in zyre.Config.Listen. If empty, it is a
	// free port on the addresses of the node.
	Listen string
	// Advertise is the endpoint (tcp://host:port) that reporters are told, if it differs
	// because of a NAT or a container.
	Advertise string
	// Sink stores the records.
	Sink Sink
	// Level is the least important level to collect. If zero, all levels are collected.
	// With a level, the Collector can't detect gaps.
	Level zrelog.Level
	// Report is the configuration of the reporter for the Collector's own node, which
	// reports to Sink and to other collectors. Its Tap is ignored.
	Report zrelog.Options

	// Records and Bytes limit the records that wait for Sink. If zero, they are
	// DefaultRecords and DefaultBytes.
	Records, Bytes int
	// Batch is the maximum number of records for one call of Append. If zero, it is
	// DefaultBatch.
	Batch int
	// Logger receives problems with reporters and with Sink. The default is Node.Logger.
	Logger *slog.Logger
}

// The defaults of Config.
const (
	DefaultRecords = 64 << 10
	DefaultBytes   = 32 << 20
	DefaultBatch   = 4096
)

var errNoSink = errors.New("collector: Config.Sink is nil: want where records go")

func (c Config) withDefaults() (Config, error) {
	if c.Sink == nil {
		return c, errNoSink
	}
	preset.Set(&c.Records, DefaultRecords)
	preset.Set(&c.Bytes, DefaultBytes)
	preset.Set(&c.Batch, DefaultBatch)
	c.Logger = cmp.Or(c.Logger, c.Node.Logger, slog.New(slog.DiscardHandler))
	if c.Advertise != "" {
		if _, err := zre.ParseEndpoint(c.Advertise); err != nil {
			return c, fmt.Errorf("collector: Config.Advertise is %q: want tcp://host:port: %w", c.Advertise, err)
		}
	}
	return c, nil
}
