package fileguard

import "github.com/zyremesh/go-zyre/internal/hooks"

// Follow copies the receipts of renamed files to their new names. The old names keep theirs,
// because the rename may fail, and the sender may still delete them.
func (s *Receipts) Follow(rename hooks.Rename) error {
	var copies []Receipt
	for from, to := range rename.Files {
		r := s.Get(from)
		r.Name = to
		copies = append(copies, r)
	}
	return s.Put(copies...)
}
