package fileguard

import (
	"context"
	"fmt"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
)

// UnknownSender is the sender in a receipt that Recover has rebuilt, and the origin of a sender that has none.
const UnknownSender = "unknown"

// A delivery is the part of a line of roll-out results that shows what was delivered.
type delivery struct {
	Name   string `json:"file"`
	SHA256 string `json:"sha256"`
}

func (d delivery) Key() string       { return d.Name }
func (d delivery) IsTombstone() bool { return d.SHA256 == "" }

// Recover rebuilds lost and outdated receipts from the roll-out results in the file with the given
// name, and returns the names of their files. Earlier releases flushed those results but not the
// receipts. Only a file that still has the recorded content gets a receipt, so a file that the
// local user has created or modified stays protected.
func (s *Receipts) Recover(ctx context.Context, results string) (names []string, err error) {
	deliveries, err := appendfile.Read[delivery](s.root, results)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", results, err)
	}
	var rebuilt []Receipt
	for _, d := range deliveries {
		r := s.Get(d.Name)
		digest := Receipt{SHA256: d.SHA256}.Digest()
		if digest.IsZero() || r.Covers(digest) || !s.hasContent(ctx, d.Name, digest) {
			continue
		}
		if r.Sender == "" {
			r.Sender = UnknownSender
		}
		rebuilt = append(rebuilt, Receipt{Name: d.Name, Sender: r.Sender, Origin: r.Origin, SHA256: digest.String()})
		names = append(names, d.Name)
	}
	return names, s.Put(rebuilt...)
}

func (s *Receipts) hasContent(ctx context.Context, name string, digest engine.SHA256) bool {
	present, err := s.digestOf(ctx, name, s.ReadDigest)
	return err == nil && present == digest
}
