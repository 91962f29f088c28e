package model

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash"
	"io"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// A File describes an attachment.
type File struct {
	Name   string `json:"name"` // a relative path chosen by the sender: see SafePath
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
	// Modified is the modification time in Unix milliseconds, or zero if it is unknown. The ID of the message
	// does not cover it.
	Modified int64 `json:"modified,omitempty"`
}

// ModTime returns the modification time, or the zero time if it is unknown or os.Chtimes cannot set it.
func (f File) ModTime() time.Time {
	const limit = math.MaxInt64 / int64(time.Millisecond)
	if f.Modified == 0 || f.Modified < -limit || f.Modified > limit {
		return time.Time{}
	}
	return time.UnixMilli(f.Modified)
}

// Matches reads content, and reports whether it has the size and digest of f.
func (f File) Matches(ctx context.Context, content io.Reader) bool {
	sum := sha256.New()
	size, err := io.Copy(sum, disk.Cancelable(ctx, content))
	return err == nil && size == f.Size && HexSum(sum) == f.SHA256
}

// IsAt reports whether the file at path can be read, and matches f.
func (f File) IsAt(ctx context.Context, path string) bool {
	content, err := disk.OpenShared(path)
	if err != nil {
		return false
	}
	defer content.Close() // it is only read
	return f.Matches(ctx, content)
}

// HexSum returns a hash in the form of File.SHA256.
func HexSum(h hash.Hash) string { return hex.EncodeToString(h.Sum(nil)) }

// MaxBatch limits the files that are sent together, and the files that one seat may have staged.
const MaxBatch = 1000

// A Batch identifies the position of a file among those that were sent together, such as an album or a
// directory. Each file is a message of its own.
type Batch struct {
	ID    string `json:"id"`    // the same in all chats; another author cannot add files to it
	Index int    `json:"index"` // from 0
	Count int    `json:"count"`
}

// BatchCaption returns the text of a record in a batch, such as "3/30".
//
// A batch adds no field to a record. Instead, its records have this caption and share one Time. Both are covered by the ID.
func BatchCaption(index, count int) string { return fmt.Sprintf("%d/%d", index+1, count) }

// Batch returns the batch of a record, or zero if it is not part of one.
func (r *Record) Batch() Batch {
	if r.File == (File{}) {
		return Batch{}
	}
	first, second, _ := strings.Cut(r.Text, "/")
	number, _ := strconv.Atoi(first) // the comparison below rejects malformed numbers
	count, _ := strconv.Atoi(second)
	isInRange := number >= 1 && number <= count && count >= 2 && count <= MaxBatch
	if !isInRange || r.Text != BatchCaption(number-1, count) {
		return Batch{}
	}
	id := HashOf([]string{r.Room, r.To.ID(), string(r.From.Node[:]), r.From.Guest, string(r.Signer)}, r.Time, int64(count))
	return Batch{ID: id.String(), Index: number - 1, Count: count}
}
