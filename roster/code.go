package roster

import (
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"unicode"
)

// ErrCode means that the invitation code passed to [Join] is mistyped.
var ErrCode = errors.New("the code is mistyped")

const (
	// alphabet is Crockford's base 32, which lacks I, L, O and U.
	alphabet    = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	secretChars = 20 // 100 bits
	checkChars  = 4  // misses one typo in a million
	groupChars  = 4
)

// newCode returns a human-readable code, and the passphrase that it encodes.
func newCode() (code, secret string) {
	random := make([]byte, secretChars)
	rand.Read(random) // never fails
	secret = encode(random)
	var groups []string
	for rest := secret + checksumOf(secret); rest != ""; rest = rest[groupChars:] {
		groups = append(groups, rest[:groupChars])
	}
	return strings.Join(groups, "-"), secret
}

// encode returns one character for the low five bits of each byte.
func encode(data []byte) string {
	text := make([]byte, len(data))
	for i, b := range data {
		text[i] = alphabet[int(b)%len(alphabet)]
	}
	return string(text)
}

func checksumOf(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return encode(sum[:checkChars])
}

// parseCode returns the passphrase of a typed or pasted code. Errors do not quote the code, because even
// a mistyped one reveals most of the secret.
func parseCode(code string) (secret string, err error) {
	clean := strings.Map(func(r rune) rune {
		switch r = unicode.ToUpper(r); {
		case unicode.In(r, unicode.White_Space, unicode.Dash, unicode.Cf, unicode.Quotation_Mark):
			return -1
		case r == 'O':
			return '0'
		case r == 'I' || r == 'L':
			return '1'
		}
		return r
	}, code)
	for _, r := range clean {
		if !strings.ContainsRune(alphabet, r) {
			return "", fmt.Errorf("%w: a code never contains %q", ErrCode, r)
		}
	}
	if len(clean) != secretChars+checkChars {
		return "", fmt.Errorf("%w: it has %d letters and digits instead of %d", ErrCode, len(clean), secretChars+checkChars)
	}
	secret = clean[:secretChars]
	if checksumOf(secret) != clean[secretChars:] {
		return "", fmt.Errorf("%w: compare it with the code shown on the owner's host", ErrCode)
	}
	return secret, nil
}
