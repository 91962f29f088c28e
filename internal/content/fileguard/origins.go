package fileguard

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
)

// A publication is the part of a line of roll-out records in which releases up to 0.10.0 kept the origin of a file.
type publication struct {
	Name       string `json:"file"`
	SHA256     string `json:"sha256"`
	Stamp      string `json:"publication"` // ORIGIN:NUMBER
	Since      string `json:"since"`       // the stamp that brought the content, if Stamp has only repeated it
	Unnumbered bool   `json:"unnumbered"`
	Owner      string `json:"owner"` // set if the stamps do not show it
	Past       string `json:"past"`  // has the first shortDigest digits of each replaced version
}

const shortDigest = 16

func (p publication) Key() string       { return p.Name }
func (p publication) IsTombstone() bool { return p.SHA256 == "" }

// originOf returns the origin of the delivered file, or "" if the record does not show it.
func (p publication) originOf(r Receipt) string {
	isDescribed := p.SHA256 == r.SHA256 || strings.Contains(p.Past, r.Digest().String()[:shortDigest])
	switch {
	case !isDescribed:
		return ""
	case p.Owner != "" || p.Unnumbered:
		return p.Owner
	}
	origin, _, _ := strings.Cut(cmp.Or(p.Since, p.Stamp), ":")
	return origin
}

// ImportOrigins completes the receipts that an earlier release has written for senders without a key, from the
// roll-out records in the file with the given name. Each receipt is completed only once, because newer records
// do not show who owns a file.
func (s *Receipts) ImportOrigins(records string) error {
	old := slices.DeleteFunc(s.All(), func(r Receipt) bool { return r.Sender == "" || r.Origin != "" || strings.HasPrefix(r.Sender, "key ") })
	if len(old) == 0 {
		return nil
	}
	all, err := appendfile.Read[publication](s.root, records)
	if err != nil {
		return fmt.Errorf("%s: %w", records, err)
	}
	byName := map[string]publication{}
	for _, p := range all {
		byName[p.Name] = p
	}
	for i, r := range old {
		old[i].Origin = cmp.Or(byName[r.Name].originOf(r), UnknownSender)
	}
	return s.Put(old...)
}
