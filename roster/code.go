package roster

import (
	"crypto/ed25519"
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
	// ownerChars is the length of the commitment to the owner's key that follows the secret in a fleet
	// code: 140 bits.
	ownerChars = 28
)

// newCode returns a human-readable code, and the passphrase that it encodes.
func newCode() (code, secret string) {
	random := make([]byte, secretChars)
	rand.Read(random) // never fails
	secret = encode(random)
	return formatCode(secret), secret
}

// formatCode appends the checksum to the content of a code, and inserts hyphens.
func formatCode(content string) string {
	var groups []string
	for rest := content + checksumOf(content); rest != ""; rest = rest[groupChars:] {
		groups = append(groups, rest[:groupChars])
	}
	return strings.Join(groups, "-")
}

// commitmentTo returns the part of a fleet code that identifies the owner's key.
func commitmentTo(owner ed25519.PublicKey, secret string) string {
	sum := sha256.Sum256(append([]byte(secret), owner...))
	return encode(sum[:ownerChars])
}

// encode returns one character for the low five bits of each byte.
func encode(data []byte) string {
	text := make([]byte, len(data))
	for i, b := range data {
		text[i] = alphabet[int(b)%len(alphabet)]
	}
	return string(text)
}

func checksumOf(content string) string {
	sum := sha256.Sum256([]byte(content))
	return encode(sum[:checkChars])
}

// parseCode returns the content of a typed or pasted code: the passphrase, followed in a fleet code by the
// commitment. Errors do not quote the code, because even a mistyped one reveals most of the secret.
func parseCode(code string) (content string, err error) {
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
	want := secretChars + checkChars
	if len(clean) > want+ownerChars/2 {
		want += ownerChars
	}
	if len(clean) != want {
		return "", fmt.Errorf("%w: it has %d letters and digits instead of %d", ErrCode, len(clean), want)
	}
	content = clean[:want-checkChars]
	if checksumOf(content) != clean[len(content):] {
		return "", fmt.Errorf("%w: compare it with the code shown on the owner's host", ErrCode)
	}
	return content, nil
}
