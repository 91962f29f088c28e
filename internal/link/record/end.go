package record

// EndSize is the size of an end record in bytes. An end record has no payload, and authenticates
// the end of one direction of a stream. ZMTP connections have none, so ParseHeader rejects it.
const EndSize = shortHeader + tagSize

// ParseStreamHeader is like ParseHeader, but also accepts the header of an end record, whose
// Payload is 0. Open authenticates such a record like any other.
func ParseStreamHeader(b []byte) (Header, error) {
	if len(b) >= shortHeader && b[0] == formShort && b[1] == tagSize {
		return Header{Length: shortHeader}, nil
	}
	return ParseHeader(b)
}

// SealEnd appends an end record to dst.
func (s *Session) SealEnd(dst []byte) []byte { return s.seal(dst, nil) }
