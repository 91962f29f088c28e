package curve

import (
	"encoding/binary"
	"fmt"
)

// z85Digits are the digits 0 to 84. RFC 32, "Formal Specification".
const z85Digits = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#"

const (
	z85Base  = 85
	z85Bytes = 4 // bytes per group of z85Chars characters
	z85Chars = 5
	noDigit  = 0xff
)

var z85Values = func() (values [256]byte) {
	for i := range values {
		values[i] = noDigit
	}
	for i := range len(z85Digits) {
		values[z85Digits[i]] = byte(i)
	}
	return values
}()

// AppendZ85 appends the Z85 encoding of b to dst, 5 characters for every 4 bytes. The error matches
// [ErrZ85] if the length of b is not a multiple of 4.
func AppendZ85(dst, b []byte) ([]byte, error) {
	if len(b)%z85Bytes != 0 {
		return dst, fmt.Errorf("%w: a length of %d bytes is not a multiple of %d", ErrZ85, len(b), z85Bytes)
	}
	for ; len(b) > 0; b = b[z85Bytes:] {
		var group [z85Chars]byte
		v := binary.BigEndian.Uint32(b)
		for i := z85Chars - 1; i >= 0; i-- {
			group[i] = z85Digits[v%z85Base]
			v /= z85Base
		}
		dst = append(dst, group[:]...)
	}
	return dst, nil
}

// DecodeZ85 decodes s, and appends the result to dst. The error matches [ErrZ85] if the length of s is
// not a multiple of 5, if s contains an invalid character, or if a group of five overflows 32 bits. The
// error does not quote s, which may be a secret.
func DecodeZ85(dst []byte, s string) ([]byte, error) {
	if len(s)%z85Chars != 0 {
		return dst, fmt.Errorf("%w: a length of %d characters is not a multiple of %d", ErrZ85, len(s), z85Chars)
	}
	for at := 0; at < len(s); at += z85Chars {
		var v uint64
		for i := at; i < at+z85Chars; i++ {
			digit := z85Values[s[i]]
			if digit == noDigit {
				return dst, fmt.Errorf("%w: character %d is not a Z85 digit", ErrZ85, i+1)
			}
			v = v*z85Base + uint64(digit)
		}
		if v>>32 != 0 {
			return dst, fmt.Errorf("%w: characters %d to %d encode more than 32 bits", ErrZ85, at+1, at+z85Chars)
		}
		dst = binary.BigEndian.AppendUint32(dst, uint32(v))
	}
	return dst, nil
}
