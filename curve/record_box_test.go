package curve

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"golang.org/x/crypto/nacl/secretbox"
)

// sameAsSecretbox seals and opens a record with this package and with secretbox, and compares
// the results.
func sameAsSecretbox(t *testing.T, key sharedKey, counter uint64, plain []byte) {
	t.Helper()
	n := counterNonce(nonceClient, counter)
	r := newRecordKey(&key, nonceClient)
	want := secretbox.Seal([]byte("before"), plain, (*[nonceSize]byte)(&n), (*[keySize]byte)(&key))
	if got := r.seal([]byte("before"), plain, counter); !bytes.Equal(got, want) {
		t.Fatalf("%d bytes: sealed to\n%x, by secretbox to\n%x", len(plain), got, want)
	}
	box := want[len("before"):]
	got, ok := r.open([]byte("before"), box, counter)
	if !ok || !bytes.Equal(got, append([]byte("before"), plain...)) {
		t.Fatalf("%d bytes: opened to %x, %v", len(plain), got, ok)
	}
	box[int(counter%uint64(len(box)))] ^= 4
	if got, ok := r.open([]byte("before"), box, counter); ok || string(got) != "before" {
		t.Fatalf("%d bytes: a changed record was opened, to %x", len(plain), got)
	}
}

func TestRecordBoxesMatchSecretbox(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 2))
	random := func(b []byte) []byte {
		for i := range b {
			b[i] = byte(rnd.Uint32())
		}
		return b
	}
	sizes := []int{4095, 4096, 65_535, 65_536, 65_537, 1 << 20}
	for n := range 1400 {
		sizes = append(sizes, n)
	}
	for _, n := range sizes {
		sameAsSecretbox(t, sharedKey(random(make([]byte, keySize))), rnd.Uint64(), random(make([]byte, n)))
	}
}

func TestTruncatedRecordBoxes(t *testing.T) {
	r := newRecordKey(&sharedKey{1}, nonceServer)
	box := r.seal(nil, []byte("hello"), 1)
	for n := range box {
		if got, ok := r.open(nil, box[:n], 1); ok || got != nil {
			t.Errorf("%d of %d bytes open to %q", n, len(box), got)
		}
	}
}

func FuzzRecordBox(f *testing.F) {
	f.Add([]byte("key"), uint64(1), []byte("hello"))
	f.Add([]byte{}, uint64(1<<63), make([]byte, 300))
	f.Fuzz(func(t *testing.T, key []byte, counter uint64, plain []byte) {
		var k sharedKey
		copy(k[:], key)
		sameAsSecretbox(t, k, counter, plain)
	})
}
