package postgres_test

import (
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/postgres"
)

// create makes a user or a database, which is removed after the test.
func create(t *testing.T, dsn, kind, options string) (name string) {
	t.Helper()
	name = fmt.Sprintf("zyre_%d_%d", os.Getpid(), schemas.Add(1))
	plain(t, dsn, "CREATE "+kind+" "+name+" "+options)
	t.Cleanup(func() { plain(t, dsn, "DROP "+kind+" "+name) })
	return name
}

func TestUserWhoOnlyOwnsTheSchema(t *testing.T) {
	dsn := server(t)
	owner := create(t, dsn, "USER", "")
	stranger := create(t, dsn, "USER", "")
	o := postgres.Options{Schema: schema(t, dsn)}
	wantAdvice := func(user, advice string) {
		t.Helper()
		if _, err := postgres.Open(t.Context(), dsn+" user="+user, o); err == nil || !strings.Contains(err.Error(), advice) {
			t.Errorf("got %v, want %q", err, advice)
		}
	}
	wantAdvice(owner, "AUTHORIZATION")
	plain(t, dsn, "CREATE SCHEMA "+pgx.Identifier{o.Schema}.Sanitize()+" AUTHORIZATION "+owner)
	wantAdvice(stranger, "GRANT USAGE, CREATE")
	if err := open(t, dsn+" user="+owner, o).Append(t.Context(), []zrelog.Record{{Time: 1e18, Text: "one"}}); err != nil {
		t.Error(err)
	}
	wantAdvice(stranger, "grant it USAGE")
}

func TestEncodings(t *testing.T) {
	const text = "Grüße à 東京 🙂"
	const locale = " LC_COLLATE 'C' LC_CTYPE 'C' TEMPLATE template0"
	dsn := server(t)
	for _, c := range []struct{ server, client, reader string }{
		{"UTF8", "LATIN1", "UTF8"}, {"UTF8", "SJIS", "UTF8"}, {"SQL_ASCII", "LATIN1", "UTF8"}, {"WIN1252", "UTF8", "SQL_ASCII"},
		{"LATIN1", "SJIS", "SQL_ASCII"},
	} {
		name := create(t, dsn, "DATABASE", "ENCODING '"+c.server+"'"+locale)
		plain(t, dsn, "ALTER DATABASE "+name+" SET client_encoding = '"+c.client+"'")
		var log strings.Builder
		s := open(t, dsn+" dbname="+name, postgres.Options{Logger: slog.New(slog.NewTextHandler(&log, nil))})
		if err := s.Append(t.Context(), []zrelog.Record{{Time: 1e18, Text: text, Group: text}}); err != nil {
			t.Fatal(err)
		}
		reader := open(t, dsn+" dbname="+name, postgres.Options{ReadOnly: true})
		page, err := reader.Query(t.Context(), store.Filter{Text: "東京", Groups: []string{text}})
		if err != nil || len(page.Entries) != 1 || page.Entries[0].Text != text {
			t.Errorf("%+v: got %+v, %v", c, page, err)
		}
		// The division fails unless another program sees the same text.
		plain(t, dsn+" dbname="+name+" client_encoding="+c.reader, "SELECT 1 / count(*) FROM zyre_log.records WHERE text = '"+text+"'")
		if warned := log.Len() > 0; warned != (c.reader != "UTF8") {
			t.Errorf("%+v: the log is %q", c, log.String())
		}
	}
	name := create(t, dsn, "DATABASE", "ENCODING 'EUC_JP'"+locale)
	if _, err := postgres.Open(t.Context(), dsn+" dbname="+name, postgres.Options{}); err == nil || !strings.Contains(err.Error(), "EUC_JP") {
		t.Errorf("got %v", err)
	}
}

// TestLogWithoutTheMarkKeepsItsEncoding reads a log as releases write it when the client encoding
// defaults to LATIN1.
func TestLogWithoutTheMarkKeepsItsEncoding(t *testing.T) {
	const text = "Grüße"
	dsn := server(t) + " client_encoding=LATIN1"
	o := postgres.Options{Schema: schema(t, dsn)}
	if err := open(t, dsn, o).Append(t.Context(), []zrelog.Record{{Time: 1e18, Text: text}}); err != nil {
		t.Fatal(err)
	}
	in := pgx.Identifier{o.Schema}.Sanitize()
	plain(t, dsn, "COMMENT ON TABLE "+in+".version IS NULL", "UPDATE "+in+".records SET text = '"+text+"'")
	var log strings.Builder
	o.Logger = slog.New(slog.NewTextHandler(&log, nil))
	page, err := open(t, dsn, o).Query(t.Context(), store.Filter{})
	if err != nil || len(page.Entries) != 1 || page.Entries[0].Text != text || !strings.Contains(log.String(), "LATIN1") {
		t.Errorf("got %+v, %v, and the log %q", page, err, log.String())
	}
}

// TestLogWithoutTheMarkOutlivesAnImpossibleEncoding reads a log as releases write it in a LATIN1
// database, whose default is then set to an encoding that the server cannot convert.
func TestLogWithoutTheMarkOutlivesAnImpossibleEncoding(t *testing.T) {
	const text = "Grüße 東京"
	admin := server(t)
	name := create(t, admin, "DATABASE", "ENCODING 'LATIN1' LC_COLLATE 'C' LC_CTYPE 'C' TEMPLATE template0")
	dsn := admin + " dbname=" + name
	if err := open(t, dsn, postgres.Options{}).Append(t.Context(), []zrelog.Record{{Time: 1e18, Text: text}}); err != nil {
		t.Fatal(err)
	}
	plain(t, dsn, "COMMENT ON TABLE zyre_log.version IS NULL")
	plain(t, admin, "ALTER DATABASE "+name+" SET client_encoding = 'SJIS'")
	page, err := open(t, dsn, postgres.Options{ReadOnly: true}).Query(t.Context(), store.Filter{})
	if err != nil || len(page.Entries) != 1 || page.Entries[0].Text != text {
		t.Errorf("got %+v, %v", page, err)
	}
}
