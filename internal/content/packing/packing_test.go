package packing

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

var (
	here  = netip.MustParseAddrPort("10.0.0.1:1")
	there = netip.MustParseAddrPort("10.0.0.2:1")
	text  = bytes.Repeat([]byte("a line\n"), 1000)
)

func TestNothingIsPackedForTheLocalHost(t *testing.T) {
	for _, remote := range []string{"127.0.0.1:2", "[::1]:2", "10.0.0.1:2"} {
		if _, ok := new(Codec).Packer(here, netip.MustParseAddrPort(remote)).Pack(nil, text); ok {
			t.Errorf("a message to %s is packed", remote)
		}
	}
}

func TestIdleCodecHoldsNoMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Codec
		packed, _ := c.Packer(here, there).Pack(nil, text)
		if plain, err := c.Unpack(make([]byte, len(text)), packed); err != nil || !bytes.Equal(plain, text) {
			t.Fatalf("%d bytes come back: %v", len(plain), err)
		}
		<-time.After(2 * idleTime)
		c.encoder.mu.Lock()
		defer c.encoder.mu.Unlock()
		c.decoder.mu.Lock()
		defer c.decoder.mu.Unlock()
		if c.encoder.value != nil || c.decoder.value != nil {
			t.Error("an encoder or a decoder is kept")
		}
	})
}

func TestUnpackingIsBounded(t *testing.T) {
	var c Codec
	for size, room := range map[int]int{1001: 1000, MaxPlain + 1: 2 * MaxPlain} {
		packed, _, _ := c.pack(nil, make([]byte, size))
		if _, err := c.Unpack(make([]byte, room), packed); !errors.Is(err, ErrDamaged) {
			t.Errorf("%d bytes into %d: %v", size, room, err)
		}
	}
	frame, _, _ := c.pack(nil, make([]byte, 1000))
	if _, err := c.Unpack(make([]byte, 5000), bytes.Repeat(frame, 6)); !errors.Is(err, ErrDamaged) {
		t.Errorf("six frames: %v", err)
	}
}

func TestRandomDataIsRarelyCompressed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		noise := make([]byte, 4096)
		rand.NewChaCha8([32]byte{}).Read(noise)
		p := new(Codec).Packer(here, there)
		tries := 0
		for range 4000 {
			packed, ok := p.Pack(nil, noise)
			if ok {
				t.Fatal("noise has shrunk")
			}
			tries += min(len(packed), 1)
		}
		if tries > 50 {
			t.Errorf("%d of 4000 messages were tried", tries)
		}
		p.NextFile()
		if _, ok := p.Pack(nil, text); !ok {
			t.Error("the next file is not tried")
		}
	})
}

// The encoder takes a millisecond per message, and compresses it to a tenth.
func TestOnlyLinksSlowerThanTheEncoderArePacked(t *testing.T) {
	const size, messages, encoding = 256 << 10, 2000, time.Millisecond
	var p pace
	var now time.Duration
	for _, c := range []struct {
		sending     time.Duration // of a plain message
		least, most int           // packed messages
	}{
		{100 * time.Millisecond, messages, messages},
		{encoding / 4, 0, 20},
		{2 * encoding, messages - 150, messages},
		{encoding / 4, 0, maxPause*roundBytes/size + 20},
	} {
		packed := 0
		for range messages {
			if !p.next(now, size) {
				now += c.sending
				continue
			}
			packed++
			p.packed(size, 0, encoding)
			now += max(encoding, c.sending/10)
		}
		if packed < c.least || packed > c.most {
			t.Errorf("%v for a plain message: %d are packed, want %d to %d", c.sending, packed, c.least, c.most)
		}
	}
}

func FuzzUnpack(f *testing.F) {
	packed, _, _ := new(Codec).pack(nil, text)
	f.Add(packed, uint16(len(text)))
	var c Codec
	f.Fuzz(func(t *testing.T, packed []byte, size uint16) {
		const guard = "guard"
		memory := append(make([]byte, size), guard...)
		plain, err := c.Unpack(memory[:size], packed)
		if len(plain) > int(size) || string(memory[size:]) != guard {
			t.Errorf("%d bytes, for a room of %d: %v", len(plain), size, err)
		}
	})
}
