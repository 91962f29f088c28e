package record

import (
	"bytes"
	"testing"
)

// A busy connection passes 2^32 records within hours or days, which no test vector reaches.
func TestTheNonceHoldsTheWholeRecordNumber(t *testing.T) {
	const number = 0x0102030405060708
	nonce := []byte{0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8}
	for _, c := range ciphers {
		client, _ := pair(t, c)
		client.Seal(nil, []byte("derives the key"))
		client.send.count = number
		wire := client.Seal(nil, []byte("late"))
		got, err := client.send.aead.Open(nil, nonce, wire[shortHeader:], wire[:shortHeader])
		if string(got) != "late" {
			t.Errorf("%v: opened %q, %v", c, got, err)
		}
	}
}

// The wrong order still connects, but with the slower cipher, or with AES that is not constant-time.
func TestLocalOfferPrefersAESOnlyWithHardwareSupport(t *testing.T) {
	want := []byte{2, 1}
	if acceleratesAES() {
		want = []byte{1, 2}
	}
	if got := LocalOffer(); !bytes.Equal(got, want) {
		t.Errorf("offer % x, want % x", got, want)
	}
}
