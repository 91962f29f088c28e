package logcmd

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/zrelog/logfile"
)

const (
	// tokenName is that file's name in a directory that does not contain the log.
	tokenName = "log" + formats.TokenSuffix
	// minToken is the minimum token length in bytes.
	minToken = 16
)

var errShortToken = fmt.Errorf("the token must be at least %d bytes long", minToken)

// A pageToken is the secret that opens the live page. The zero value means that the page needs none.
type pageToken struct {
	text string
	file string // an absolute path; empty if the token could not be saved
}

func readToken(file string, access textfile.Access) (pageToken, error) {
	text, err := textfile.ReadStored(file, console.MaxLine, access)
	if err != nil {
		return pageToken{}, err
	}
	text = strings.TrimSpace(text)
	if len(text) < minToken {
		return pageToken{}, fmt.Errorf("%s: %w", file, errShortToken)
	}
	return pageToken{text, cli.Absolute(file)}, nil
}

// ownToken loads the token of the collector of db, which is empty for PostgreSQL, or creates one. If it
// cannot be saved, the result is valid only for this run.
func ownToken(db string, log *slog.Logger) pageToken {
	files, err := tokenFiles(db)
	for _, file := range files {
		token, failed := loadOrCreateToken(file, log)
		if failed == nil {
			return token
		}
		err = errors.Join(err, failed)
	}
	log.Warn("cannot save the live page's token, so it lasts only for this run, and is printed only to a terminal: "+
		"pass --http-token-file, or set $"+envState+" to a writable directory", "err", err)
	return pageToken{text: newToken()}
}

// tokenFiles returns the places for the token of a collector, best first.
func tokenFiles(db string) (files []string, err error) {
	if db != "" {
		if db, err = disk.PrepareStore(db); err == nil {
			files = append(files, db+formats.TokenSuffix)
		}
	}
	if dir := stateDir(); dir != "" {
		return append(files, filepath.Join(dir, tokenName)), err
	}
	if db != "" {
		return files, err
	}
	config, err := os.UserConfigDir()
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(config, "zyre")
	if err := disk.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	return []string{filepath.Join(dir, tokenName)}, nil
}

// loadOrCreateToken returns the token in file. It creates a missing one, and replaces one that is damaged, or
// that other users may have read.
func loadOrCreateToken(file string, log *slog.Logger) (pageToken, error) {
	token, err := loadToken(file)
	isDamaged := errors.Is(err, errShortToken) || errors.Is(err, textfile.ErrZeros)
	switch {
	case isDamaged || errors.Is(err, textfile.ErrMode):
		log.Warn("replacing the live page's token, because its file is damaged or open to other users", "file", file)
		if err := disk.OS.Remove(file); err != nil {
			return pageToken{}, disk.Explain(file, err)
		}
	case !errors.Is(err, fs.ErrNotExist):
		return token, err
	}
	// Collectors of one PostgreSQL log may start together, and then share the first token.
	if err := disk.Create(file, 0o600, []byte(newToken()+"\n")); err != nil && !errors.Is(err, fs.ErrExist) {
		return pageToken{}, err
	}
	token, err = loadToken(file)
	if errors.Is(err, textfile.ErrMode) { // The file system has no permissions.
		err = errors.Join(err, disk.OS.Remove(file))
	}
	return token, err
}

// loadToken reads a token that no other user can have chosen or read.
func loadToken(file string) (pageToken, error) {
	entry, err := os.Lstat(file)
	switch {
	case err != nil:
		return pageToken{}, disk.Explain(file, err)
	case !entry.Mode().IsRegular():
		return pageToken{}, fmt.Errorf("%s is not a regular file: move it away", file)
	case logfile.IsPlanted(file, entry):
		return pageToken{}, fmt.Errorf("%s belongs to another user: move it away", file)
	}
	return readToken(file, textfile.OwnerReads)
}

func newToken() string {
	var random [16]byte
	rand.Read(random[:])
	return hex.EncodeToString(random[:])
}
