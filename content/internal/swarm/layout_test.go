package swarm

import "testing"

func TestPiecesCoverAFile(t *testing.T) {
	for _, tt := range []struct {
		size, piece int64
		count       int
	}{
		{1, 256 << 10, 1},
		{256 << 10, 256 << 10, 1},
		{256<<10 + 1, 256 << 10, 2},
		{200_000_000, 256 << 10, 763},
		{1 << 32, 256 << 10, 16384},
		{1<<32 + 1, 512 << 10, 8193},
		{100 << 30, 4 << 20, 25600},
		{MaxSize, 4 << 20, MaxPieces},
	} {
		l := LayoutOf(tt.size)
		if l.Piece != tt.piece || l.Count() != tt.count {
			t.Errorf("%d bytes: %d pieces of %d, want %d of %d", tt.size, l.Count(), l.Piece, tt.count, tt.piece)
		}
		off, n := l.Span(l.Count() - 1)
		if off+n != tt.size || n <= 0 {
			t.Errorf("%d bytes: the last piece is %d at %d", tt.size, n, off)
		}
	}
}
