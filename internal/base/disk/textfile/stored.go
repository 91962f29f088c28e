package textfile

// DecodeStored is like Decode for stored data, such as keys, passphrases, IDs and rosters, which must open for as long
// as it exists. Such a file may also be UTF-16 without a byte-order mark, if one byte of its first character is zero.
// Never change what it returns for a file that it accepts, because keys are derived from that.
func DecodeStored(data []byte) (string, error) {
	var impliedMark []byte
	switch {
	case len(data) < 2:
	case data[0] != 0 && data[1] == 0:
		impliedMark = []byte{0xff, 0xfe}
	case data[0] == 0 && data[1] != 0:
		impliedMark = []byte{0xfe, 0xff}
	}
	return Decode(append(impliedMark, data...))
}
