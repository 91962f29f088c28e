package swarm

// Limits of pieces.
const (
	minPiece = 256 << 10
	maxPiece = 4 << 20
	// fewPieces is the maximum number of pieces, unless that would make them larger than maxPiece.
	fewPieces = 1 << 14
	// MaxPieces is the largest number of pieces. Larger files are not sent in pieces.
	MaxPieces = 1 << 16
	// MaxSize is the largest file, in bytes, that can be sent in pieces.
	MaxSize = MaxPieces * maxPiece
)

// Layout describes how a file is divided into pieces.
type Layout struct {
	Size  int64 // size of the file, in bytes
	Piece int64 // size of each piece but the last, in bytes
}

// LayoutOf returns the layout for a file size, which must be 1 to MaxSize.
func LayoutOf(size int64) Layout {
	l := Layout{Size: size, Piece: minPiece}
	for l.Piece < maxPiece && l.Count() > fewPieces {
		l.Piece *= 2
	}
	return l
}

// Count returns the number of pieces.
func (l Layout) Count() int { return int((l.Size + l.Piece - 1) / l.Piece) }

// Span returns the offset and the length of a piece, in bytes.
func (l Layout) Span(piece int) (off, n int64) {
	off = int64(piece) * l.Piece
	return off, min(l.Piece, l.Size-off)
}
