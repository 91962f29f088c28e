// Package sqlitefile names SQLite files for package sql, and tells SQLite's errors apart. It
// does not import the driver "sqlite": the program's store does.
package sqlitefile

import (
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

// Source returns the data source name of a file that exists. mode is "ro" or "rw". Each
// connection runs the pragmas, which have the form "query_only(1)".
func Source(path, mode string, pragmas ...string) string {
	if abs, err := filepath.Abs(path); err == nil {
		path = abs
	}
	u := url.URL{
		Scheme:   "file",
		Path:     "/" + strings.TrimPrefix(filepath.ToSlash(path), "/"), // On Windows, it begins with a drive.
		RawQuery: url.Values{"mode": {mode}, "_pragma": append([]string{tempStore()}, pragmas...)}.Encode(),
	}
	return u.String()
}

// tempStore returns the pragma that says where temporary data goes. SQLite sorts and journals
// large statements in temporary files, and fails with an I/O error if no folder takes them. So it
// gets memory if the temporary folder can't be written to, as in a container without one.
func tempStore() string {
	probe, err := os.CreateTemp("", "zyre-probe-")
	if err != nil {
		return "temp_store(MEMORY)"
	}
	_ = probe.Close()           // nothing was written
	_ = os.Remove(probe.Name()) // an empty file does no harm
	return "temp_store(DEFAULT)"
}

// The primary result codes of SQLite.
const (
	Busy        = 5 // another connection has a lock
	Locked      = 6
	ReadOnly    = 8
	IOFailure   = 10 // also means that the index of the write-ahead log finds no room
	Corrupt     = 11 // some pages cannot be read
	Full        = 13
	CannotOpen  = 14
	Constraint  = 19
	NotDatabase = 26
)

// Code returns the primary result code of an error of SQLite, and 0 for other errors.
func Code(err error) int {
	var e interface{ Code() int }
	if errors.As(err, &e) {
		return e.Code() & 0xff
	}
	return 0
}
