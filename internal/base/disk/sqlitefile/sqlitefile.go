// Package sqlitefile registers the "sqlite" driver in builds that have it, builds data source names for
// package sql, chooses journal modes, and classifies SQLite's errors.
package sqlitefile

import (
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// ErrUnavailable is the error for opening a database if Available is false.
var ErrUnavailable = errtext.New("this build has no SQLite, because it is for MIPS or has the tag nosqlite: "+
	"use topics or calls here, and keep letter boxes and log databases on another host", errors.ErrUnsupported)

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

// tempStore returns the pragma that selects where temporary data is stored. SQLite sorts and journals large
// statements in temporary files, and fails with an I/O error if it cannot create them. Memory is therefore
// used if the temporary directory is not writable, as in a container without one.
func tempStore() string {
	probe, err := disk.NewScratch(os.TempDir(), "zyre-probe-")
	if err != nil {
		return "temp_store(MEMORY)"
	}
	_ = probe.Close() // it is empty
	return "temp_store(DEFAULT)"
}

// The primary result codes of SQLite.
const (
	Busy        = 5 // another connection has a lock
	Locked      = 6
	ReadOnly    = 8
	IOFailure   = 10 // also returned if the disk has no space for the write-ahead log's index
	Corrupt     = 11 // some pages cannot be read
	Full        = 13
	CannotOpen  = 14
	NotDatabase = 26
)

// Code returns the primary result code of an SQLite error, and 0 for other errors.
func Code(err error) int { return extendedCode(err) & 0xff }

func extendedCode(err error) int {
	var e interface{ Code() int }
	if errors.As(err, &e) {
		return e.Code()
	}
	return 0
}
