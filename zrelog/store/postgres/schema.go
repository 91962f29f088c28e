package postgres

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/jackc/pgx/v5"

	"github.com/zyremesh/go-zyre/zrelog/store"
)

// DefaultSchema is the default of Options.Schema.
const DefaultSchema = "zyre_log"

// steps contains the migrations to each schema version. The table version records how many have
// been applied. A released step must never change.
var steps = []string{step1, step2}

const step1 = `
CREATE TABLE version(version int NOT NULL);
INSERT INTO version VALUES(0);
CREATE TABLE nodes(
	id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	uuid uuid NOT NULL UNIQUE,          -- zeros: known by hash only
	name text NOT NULL DEFAULT ''       -- the latest
);
CREATE TABLE sources(                       -- what the records of one run share
	id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	node int NOT NULL REFERENCES nodes,
	name text NOT NULL,
	run bigint NOT NULL,                -- ns since 1970
	last bigint NOT NULL DEFAULT 0,     -- the largest seq
	UNIQUE(node, run, name)
);
CREATE TABLE groups(
	id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
	name text NOT NULL UNIQUE
);
CREATE TABLE records(
	filed bigint NOT NULL,              -- ns since 1970
	place bigint GENERATED ALWAYS AS IDENTITY,
	time bigint NOT NULL,               -- ns since 1970, as reported
	received bigint NOT NULL,           -- ns since 1970
	source int NOT NULL,                -- of sources
	seq bigint NOT NULL,                -- unsigned, in two's complement
	flags smallint NOT NULL,            -- 1 cut, 2 replayed
	level smallint NOT NULL,
	event smallint NOT NULL,
	node int NOT NULL,                  -- of nodes
	peer int NOT NULL,                  -- of nodes, 0: none
	grp int NOT NULL,                   -- of groups, 0: none
	size int NOT NULL,                  -- about what the row and its entries in indexes take
	text text NOT NULL,
	attrs json,
	words tsvector NOT NULL,
	PRIMARY KEY(filed, place)
);
CREATE INDEX records_node ON records(node, filed, place);
CREATE INDEX records_peer ON records(peer, filed, place) WHERE peer <> 0;
CREATE INDEX records_grp ON records(grp, filed, place) WHERE grp <> 0;
CREATE INDEX records_event ON records(event, filed, place) WHERE event <> 0;
CREATE INDEX records_level ON records(level, filed, place) WHERE level < 3;
CREATE INDEX records_words ON records USING gin(words);
CREATE TABLE minutes(                       -- what Stats counts
	minute int NOT NULL,                -- since 1970, that records are filed under
	node int NOT NULL,
	level smallint NOT NULL,
	event smallint NOT NULL,
	records bigint NOT NULL,
	lost bigint NOT NULL,               -- what GAPs say
	size bigint NOT NULL,
	PRIMARY KEY(minute, node, level, event)
);
`

// step2 adds the counts of arrivals, with which Prune treats all nodes fairly.
const step2 = `
CREATE TABLE arrivals(
	hour int NOT NULL,                  -- since 1970, that records were received in
	node int NOT NULL,
	records bigint NOT NULL,
	PRIMARY KEY(hour, node)
);
INSERT INTO arrivals SELECT CASE received WHEN 0 THEN filed ELSE received END / 3600000000000, node, count(*) FROM records GROUP BY 1, 2;
`

// unconverted is the comment on the table version that marks a log whose text is never converted.
const unconverted = "'text is stored as UTF-8'"

// migrationLock is the advisory lock for changes of a schema: "ZLOG".
const migrationLock = 0x5a4c4f47

// versionOf returns the version of the schema, or 0 if it has no log.
func (s *Store) versionOf(ctx context.Context, tx pgx.Tx) (version int, err error) {
	var ours, others int
	var usable bool // The search path has only this schema, and skips it if the user may not use it.
	if err := tx.QueryRow(ctx, "SELECT count(*) FILTER (WHERE tablename = 'version'), count(*), current_schema() IS NOT NULL "+
		"FROM pg_tables WHERE schemaname = $1", s.schema).Scan(&ours, &others, &usable); err != nil {
		return 0, err
	}
	switch {
	case others == 0:
		return 0, nil
	case ours == 0:
		return 0, fmt.Errorf("%w: schema %q contains another program's tables", store.ErrForeign, s.schema)
	case !usable:
		return 0, fmt.Errorf("this user has no access to schema %q: grant it USAGE on the schema, and SELECT on its tables", s.schema)
	}
	err = tx.QueryRow(ctx, "SELECT version FROM version").Scan(&version)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return 0, fmt.Errorf("%w: schema %q has no version", store.ErrForeign, s.schema)
	case err == nil && version > len(steps):
		return 0, fmt.Errorf("%w: its schema version is %d, but this program supports up to %d", store.ErrNewer, version, len(steps))
	}
	return version, err
}

// migrate upgrades the schema to the current version.
func (s *Store) migrate(ctx context.Context, o Options) error {
	return pgx.BeginFunc(ctx, s.pool, func(tx pgx.Tx) error {
		if !o.ReadOnly {
			if _, err := tx.Exec(ctx, "SELECT pg_advisory_xact_lock($1)", int64(migrationLock)); err != nil {
				return err
			}
		}
		version, err := s.versionOf(ctx, tx)
		creates := version == 0 && !o.Existing
		if err == nil && !o.ReadOnly {
			err = checkEncoding(ctx, tx, creates, o.Logger)
		}
		mustExist := o.Existing || o.ReadOnly
		switch {
		case err != nil || version == len(steps):
			return err
		case version == 0 && mustExist:
			return fmt.Errorf("%w: schema %q does not contain a log", store.ErrMissing, s.schema)
		case o.ReadOnly:
			return fmt.Errorf("%w: its schema is from an earlier version; open it for writing once to upgrade it", store.ErrReadOnly)
		}
		if creates {
			if err := s.createSchema(ctx, tx); err != nil {
				return err
			}
		}
		for ; version < len(steps); version++ {
			if _, err := tx.Exec(ctx, steps[version]); err != nil {
				return fmt.Errorf("schema version %d: %w", version+1, err)
			}
		}
		if creates {
			if _, err := tx.Exec(ctx, "COMMENT ON TABLE version IS "+unconverted); err != nil {
				return err
			}
		}
		_, err = tx.Exec(ctx, "UPDATE version SET version = $1", len(steps))
		return err
	})
}

// createSchema creates the schema if there is none. CREATE SCHEMA IF NOT EXISTS would need the
// right to create schemas even if it exists.
func (s *Store) createSchema(ctx context.Context, tx pgx.Tx) error {
	const selectRights = `SELECT current_user, n.oid IS NOT NULL,
	coalesce(has_schema_privilege(n.oid, 'CREATE') AND has_schema_privilege(n.oid, 'USAGE'), has_database_privilege(current_database(), 'CREATE'))
FROM (SELECT) one LEFT JOIN pg_namespace n ON n.nspname = $1`
	var user string
	var exists, allowed bool
	if err := tx.QueryRow(ctx, selectRights, s.schema).Scan(&user, &exists, &allowed); err != nil {
		return err
	}
	schema := pgx.Identifier{s.schema}.Sanitize()
	user = pgx.Identifier{user}.Sanitize()
	switch {
	case !allowed && exists:
		return fmt.Errorf("%w: ask its administrator to run: GRANT USAGE, CREATE ON SCHEMA %s TO %s", store.ErrReadOnly, schema, user)
	case !allowed:
		return fmt.Errorf("%w: ask its administrator to run: CREATE SCHEMA %s AUTHORIZATION %s", store.ErrReadOnly, schema, user)
	case exists:
		return nil
	}
	_, err := tx.Exec(ctx, "CREATE SCHEMA "+schema)
	return err
}

// checkEncoding warns if the database is not in UTF-8. Text is never converted, because no other
// encoding covers all characters. Single-byte encodings accept any UTF-8 byte sequence. Other
// encodings do not, so no new log is created in them.
func checkEncoding(ctx context.Context, tx pgx.Tx, creates bool, log *slog.Logger) error {
	const selectEncoding = "SELECT getdatabaseencoding(), pg_encoding_max_length(pg_char_to_encoding(getdatabaseencoding()))"
	const advice = "CREATE DATABASE log ENCODING 'UTF8' LC_COLLATE 'C' LC_CTYPE 'C' TEMPLATE template0"
	var encoding string
	var width int
	if err := tx.QueryRow(ctx, selectEncoding).Scan(&encoding, &width); err != nil {
		return err
	}
	client := tx.Conn().PgConn().ParameterStatus("client_encoding")
	switch {
	case client != encoding && encoding != "SQL_ASCII" && client != "SQL_ASCII":
		log.Warn("this log keeps the text conversion that it was created with, which garbles or rejects some "+
			"characters: start a new log in another schema", "client_encoding", client, "encoding", encoding)
	case encoding == "UTF8", encoding == "SQL_ASCII":
	case width == 1:
		log.Warn("the database is not in UTF-8: zyre keeps every character, but other programs must read with client_encoding=SQL_ASCII",
			"encoding", encoding)
	case creates:
		return fmt.Errorf("the database has the encoding %s, which cannot store all characters: use a UTF-8 database: %s", encoding, advice)
	default:
		log.Warn("the database cannot store non-ASCII text: use a UTF-8 database", "encoding", encoding, "how", advice)
	}
	return nil
}
