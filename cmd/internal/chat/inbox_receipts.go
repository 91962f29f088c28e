package chat

import (
	"errors"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

const (
	// maxReceipts is how many attachments an inbox remembers. The file is compacted at twice that length.
	maxReceipts = 50_000
	// partLifetime is how long an inbox keeps an incomplete file that nobody resumes.
	partLifetime = 7 * 24 * time.Hour
)

// receipts records which attachments an inbox has received, so that a file that was moved away is
// not downloaded again. It is stored in the inbox, because a chat may have no state directory. The
// file has one message ID per line, optionally followed by a space and the URL-encoded location of the file.
type receipts struct {
	path    string
	damage  error      // what openReceipts has repaired, or nil
	writing sync.Mutex // serializes add

	mu    sync.Mutex
	order []string // the lines, oldest first
	ids   map[string]bool
}

func openReceipts(inbox string) (*receipts, error) {
	r := &receipts{path: filepath.Join(inbox, formats.ChatReceipts)}
	text, err := disk.ReadFile(r.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var lines []string
	for line := range appendfile.Lines(text) {
		if line[0] != 0 {
			lines = append(lines, strings.TrimSpace(string(line)))
		}
	}
	r.set(lines)
	if slices.Contains(text, 0) {
		r.damage = disk.Damaged(r.path)
		_ = r.replace(lines) // the damaged file remains usable
	}
	return r, nil
}

func (r *receipts) set(order []string) {
	ids := make(map[string]bool, len(order))
	for _, line := range order {
		id, _, _ := strings.Cut(line, " ")
		ids[id] = true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.order = order
	r.ids = ids
}

func (r *receipts) has(id string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.ids[id]
}

// receiptOf returns the line for an attachment that was saved under a path relative to the inbox.
func receiptOf(m talk.Message, name string) string {
	return m.ID + " " + url.Values{"path": {filepath.ToSlash(name)}, "room": {m.Room}, "sha256": {m.File.SHA256}}.Encode()
}

// find returns where the attachments with a digest were saved.
func (r *receipts) find(sum string) (files []talk.SavedFile) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, line := range r.order {
		if !strings.HasSuffix(line, sum) {
			continue
		}
		id, location, _ := strings.Cut(line, " ")
		if v, err := url.ParseQuery(location); err == nil && filepath.IsLocal(v.Get("path")) {
			files = append(files, talk.SavedFile{ID: id, Path: filepath.Join(filepath.Dir(r.path), v.Get("path"))})
		}
	}
	return files
}

func (r *receipts) add(line string) error {
	id, _, _ := strings.Cut(line, " ")
	r.writing.Lock()
	defer r.writing.Unlock()
	r.mu.Lock()
	r.order = append(r.order, line)
	r.ids[id] = true
	order := r.order
	r.mu.Unlock()
	if len(order) >= 2*maxReceipts {
		return r.replace(order[len(order)-maxReceipts:])
	}
	if !disk.Exists(r.path) && len(order) > 1 { // the inbox was moved, and the next run must not fetch its files again
		return r.replace(order)
	}
	return appendfile.Append(r.path, os.O_CREATE, []byte(line+"\n"))
}

func (r *receipts) replace(order []string) error {
	r.set(order)
	return disk.SaveBytes(r.path, 0o600, []byte(strings.Join(order, "\n")))
}

// removeStaleParts deletes the incomplete files in an inbox that have outlived partLifetime.
func removeStaleParts(inbox string) error {
	entries, err := os.ReadDir(inbox)
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), partPrefix) || !strings.HasSuffix(entry.Name(), partSuffix) {
			continue
		}
		if info, statErr := entry.Info(); statErr == nil && time.Since(info.ModTime()) > partLifetime {
			err = errors.Join(err, disk.OS.Remove(filepath.Join(inbox, entry.Name())))
		}
	}
	return err
}
