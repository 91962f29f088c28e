package logcmd

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/collect"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/postgres"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// These variables name the log if no flag does. A DSN may contain a password, which other
// users of the computer could read on a command line.
const (
	envLogDB  = "ZYRE_LOG_DB"
	envLogDSN = "ZYRE_LOG_DSN"
)

// envState is the variable in which systemd names the folders of a service. A collector keeps its
// log there if nothing else names one.
const envState = "STATE_DIRECTORY"

// storeFlags select the log.
type storeFlags struct {
	db, dsn, schema string
}

func (f *storeFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.SortFlags = false
	cli.PathVar(fs, &f.db, "db", "the log is in this SQLite `file` (default: $"+envLogDB+")")
	fs.StringVar(&f.dsn, "dsn", "", "the log is in this PostgreSQL database, a URL or\nkey=value pairs (default: $"+envLogDSN+")")
	fs.StringVar(&f.schema, "schema", postgres.DefaultSchema, "with --dsn: the `schema` of the tables")
}

// openMode says how a log is opened.
type openMode struct {
	create, write, sync bool
	log                 *slog.Logger
}

// open opens the log of the flags.
func (f *storeFlags) open(ctx context.Context, h openMode) (store.Store, error) {
	db, dsn := f.db, f.dsn
	if db == "" && dsn == "" {
		db, dsn = os.Getenv(envLogDB), os.Getenv(envLogDSN)
	}
	if folders := filepath.SplitList(os.Getenv(envState)); db == "" && dsn == "" && h.create && len(folders) > 0 {
		db = filepath.Join(folders[0], "mesh.db")
	}
	switch {
	case db != "" && dsn != "":
		return nil, console.Usagef("there is one log: --db ($%s) or --dsn ($%s), not both", envLogDB, envLogDSN)
	case dsn != "":
		return postgres.Open(ctx, dsn, postgres.Options{Schema: f.schema, Existing: !h.create, ReadOnly: !h.write, Logger: h.log})
	case db != "" && h.create:
		return collect.Create(ctx, db, sqlite.Options{Sync: h.sync, Logger: h.log})
	case db != "":
		return collect.Open(ctx, db, sqlite.Options{ReadOnly: !h.write, Sync: h.sync, Logger: h.log})
	}
	return nil, console.Usagef("which log? want --db FILE (or $%s) or --dsn DSN (or $%s)", envLogDB, envLogDSN)
}

// reading lets work read the log of the flags.
func (f *storeFlags) reading(cmd *cobra.Command, work func(ctx context.Context, s store.Store) error) error {
	log, err := cli.NewLogger(cmd.ErrOrStderr(), "warn")
	if err != nil {
		return err
	}
	s, err := f.open(cmd.Context(), openMode{log: log})
	if err != nil {
		return err
	}
	err = work(cmd.Context(), s)
	if errors.Is(err, store.ErrFilter) {
		err = &console.UsageError{Err: err}
	}
	return errors.Join(err, s.Close())
}
