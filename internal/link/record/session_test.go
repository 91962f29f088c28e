package record

import (
	"bytes"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"testing"
)

var ciphers = []Cipher{AES256GCM, ChaCha20Poly1305}

// session returns one end of a connection with this CURVE session key.
func session(t testing.TB, c Cipher, sessionKey []byte, server bool) *Session {
	return NewSession(c, func(info string) [keySize]byte {
		key, err := hkdf.Key(sha256.New, sessionKey, nil, info, keySize)
		if err != nil {
			t.Fatal(err)
		}
		return [keySize]byte(key)
	}, server)
}

func pair(t testing.TB, c Cipher) (client, server *Session) {
	key := bytes.Repeat([]byte{7}, keySize)
	return session(t, c, key, false), session(t, c, key, true)
}

// open opens the record at the start of wire.
func open(s *Session, wire []byte) ([]byte, error) {
	h, err := ParseHeader(wire)
	switch {
	case err != nil:
		return nil, err
	case h.Length == 0 || h.RecordSize() > len(wire):
		return nil, errors.New("incomplete record")
	}
	return s.Open(nil, h, wire[:h.RecordSize()])
}

// hexBytes is a JSON string of hexadecimal digits.
type hexBytes []byte

func (b *hexBytes) UnmarshalText(text []byte) (err error) {
	*b, err = hex.AppendDecode(nil, text)
	return err
}

// TestVectors checks the vectors of the specification, which testdata/check.mjs confirms with
// the crypto module of Node.js.
func TestVectors(t *testing.T) {
	text, err := os.ReadFile("testdata/vectors.json")
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		SessionKey hexBytes
		Vectors    []struct {
			Cipher, Sender  string
			Number          uint64
			Payload, Record hexBytes
		}
	}
	if err := json.Unmarshal(text, &file); err != nil || len(file.Vectors) == 0 {
		t.Fatalf("%d vectors, %v", len(file.Vectors), err)
	}
	for _, v := range file.Vectors {
		c := ciphers[slices.IndexFunc(ciphers, func(c Cipher) bool { return c.String() == v.Cipher })]
		sender := session(t, c, file.SessionKey, v.Sender == "server")
		receiver := session(t, c, file.SessionKey, v.Sender != "server")
		for range v.Number {
			sender.advance(&sender.send)
			receiver.advance(&receiver.receive)
		}
		if got := sender.Seal(nil, v.Payload); !bytes.Equal(got, v.Record) {
			t.Errorf("%s, %s, record %d is\n%x, want\n%x", v.Cipher, v.Sender, v.Number, got, v.Record)
		}
		if got, err := open(receiver, v.Record); !bytes.Equal(got, v.Payload) {
			t.Errorf("%s, %s, record %d opens as %x, %v", v.Cipher, v.Sender, v.Number, got, err)
		}
	}
}

func TestRekeying(t *testing.T) {
	for _, c := range ciphers {
		client, server := pair(t, c)
		_, stale := pair(t, c)
		client.RecordsPerKey, server.RecordsPerKey = 3, 3
		secrets := map[[keySize]byte]bool{}
		for i := range 30 {
			wire := client.Seal(nil, []byte{byte(i)})
			secrets[client.send.secret] = true
			if got, err := open(server, wire); !bytes.Equal(got, []byte{byte(i)}) {
				t.Fatalf("%v, record %d: %x, %v", c, i, got, err)
			}
			if _, err := open(stale, wire); (err == nil) != (i < 3) {
				t.Errorf("%v, record %d with the first key: %v", c, i, err)
			}
		}
		if len(secrets) != 10 {
			t.Errorf("%v: 30 records used %d keys, want 10", c, len(secrets))
		}
	}
}

func TestEveryBitOfARecordIsAuthenticated(t *testing.T) {
	for _, c := range ciphers {
		for _, size := range []int{1, 240} {
			client, _ := pair(t, c)
			wire := client.Seal(nil, make([]byte, size))
			for bit := range 8 * len(wire) {
				changed := append(bytes.Clone(wire), make([]byte, 300)...)
				changed[bit/8] ^= 1 << (bit % 8)
				_, server := pair(t, c)
				if got, err := open(server, changed); err == nil || len(got) > 0 {
					t.Fatalf("%v, bit %d of %d bytes: %x, %v", c, bit, len(wire), got, err)
				}
			}
		}
	}
}

func TestSessionStaysFailed(t *testing.T) {
	client, server := pair(t, AES256GCM)
	first, second := client.Seal(nil, []byte("one")), client.Seal(nil, []byte("two"))
	first[len(first)-1] ^= 1
	for _, wire := range [][]byte{first, second} {
		if _, err := open(server, wire); !errors.Is(err, ErrInvalid) {
			t.Errorf("%v, want ErrInvalid", err)
		}
	}
}

// FuzzRecord passes any bytes to a receiver. It must accept only what its peer has sealed.
func FuzzRecord(f *testing.F) {
	client, _ := pair(f, AES256GCM)
	genuine := client.Seal(nil, []byte("genuine"))
	f.Add(genuine)
	f.Add(client.Seal(nil, make([]byte, 300)))
	f.Add([]byte("\x02\xff\xff\xff\xff\xff\xff\xff\xff"))
	f.Add([]byte("\x02\x00\x00\x00\x00\x00\x00\x00\x11"))
	f.Add([]byte("\x00\x10"))
	f.Fuzz(func(t *testing.T, wire []byte) {
		if h, err := ParseHeader(wire); err == nil && h.Length > 0 {
			if h.Payload < 1 || h.Payload > MaxPayload || !bytes.Equal(appendHeader(nil, h.Payload), wire[:h.Length]) {
				t.Errorf("accepted the header % x as %+v", wire[:h.Length], h)
			}
		}
		_, server := pair(t, AES256GCM)
		if got, err := open(server, wire); (err == nil) != bytes.HasPrefix(wire, genuine) {
			t.Errorf("opened as %q, %v", got, err)
		}
	})
}

func BenchmarkSeal(b *testing.B) {
	for _, c := range ciphers {
		b.Run(c.String(), func(b *testing.B) {
			client, _ := pair(b, c)
			payload, buf := make([]byte, MaxPayload), make([]byte, 0, MaxPayload+MaxOverhead)
			b.SetBytes(MaxPayload)
			for b.Loop() {
				client.Seal(buf, payload)
			}
		})
	}
}
