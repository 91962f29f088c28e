package packing

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func noise(size int) []byte {
	data := make([]byte, size)
	rand.NewChaCha8([32]byte{1}).Read(data)
	return data
}

func TestOnlyMessagesWithinTheSizeLimitsArePacked(t *testing.T) {
	var c Codec
	for size, want := range map[int]bool{127: false, 128: true, 257 << 10: true, 257<<10 + 1: false} {
		plain := make([]byte, size)
		packed, ok := c.Packer(here, there).Pack([]byte("head"), plain)
		body, hasHead := bytes.CutPrefix(packed, []byte("head"))
		if ok != want || !hasHead {
			t.Fatalf("%d bytes: packed is %t, and starts with %.4q", size, ok, packed)
		}
		if !ok {
			continue
		}
		if got, err := c.Unpack(make([]byte, size), body); err != nil || !bytes.Equal(got, plain) {
			t.Errorf("%d bytes: %d come back, %v", size, len(got), err)
		}
	}
	if _, err := c.Unpack(make([]byte, 100), []byte("not zstd")); !errors.Is(err, ErrDamaged) {
		t.Errorf("garbage: %v", err)
	}
	(*Packer)(nil).NextFile()
}

// The header in dst must not count against the saving.
func TestAMessageMustShrinkByAThirtySecond(t *testing.T) {
	const size = 32_000
	var c Codec
	for zeros, want := range map[int]bool{800: false, 1300: true} {
		plain := slices.Concat(make([]byte, zeros), noise(size-zeros))
		if packed, ok := c.Packer(here, there).Pack(make([]byte, 1000), plain); ok != want {
			t.Errorf("%d bytes shrink to %d: packed is %t", size, len(packed)-1000, ok)
		}
	}
}

func TestIncompressibleDataIsRetriedWithBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		random := noise(1000)
		p := new(Codec).Packer(here, there)
		tries := func(messages int) (tried []int) {
			for i := 1; i <= messages; i++ {
				if packed, _ := p.Pack(nil, random); len(packed) > 0 {
					tried = append(tried, i)
				}
			}
			return tried
		}
		want := []int{1, 2, 3, 4, 5, 7, 9, 12, 15, 19, 24}
		if got := tries(24); !slices.Equal(got, want) {
			t.Errorf("tried %v, want %v", got, want)
		}
		p.NextFile()
		if got := tries(24); !slices.Equal(got, want) {
			t.Errorf("in the next file: tried %v, want %v", got, want)
		}
		for ok := false; !ok; {
			_, ok = p.Pack(nil, text)
		}
		if got := tries(24); !slices.Equal(got, want) {
			t.Errorf("after compressible data: tried %v, want %v", got, want)
		}
		p.NextFile()
		p.incompressible = 1 << 30
		if tries(1); p.skip != 4<<20 {
			t.Errorf("after a gigabyte, %d bytes are skipped", p.skip)
		}
	})
}

func TestAnEncoderInUseIsKept(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l lazy[int]
		created := 0
		for i, step := range []struct {
			after time.Duration
			want  int
		}{{0, 1}, {idleTime - 1, 1}, {idleTime - 1, 1}, {idleTime + 1, 2}, {idleTime + 1, 3}} {
			<-time.After(step.after)
			l.use(func() (*int, error) { created++; return new(int), nil }, func(*int) {})
			if created != step.want {
				t.Errorf("step %d: %d values were created, want %d", i, created, step.want)
			}
		}
	})
}

func TestPaceTransitions(t *testing.T) {
	const round = 2 << 20
	for name, c := range map[string]struct {
		before pace
		now    time.Duration
		want   pace // after a message of one byte
	}{
		"within a round":        {pace{bytes: round - 1, busy: 99}, 99, pace{bytes: round, busy: 99}},
		"encoder is not busy":   {pace{bytes: round, busy: 33}, 99, pace{began: 99, bytes: 1, packedTime: 99}},
		"encoder is busy":       {pace{bytes: round, busy: 34}, 99, pace{plain: true, began: 99, bytes: 1, packedTime: 99}},
		"a long round":          {pace{began: 20, bytes: 2 * round}, 100, pace{began: 100, bytes: 1, packedTime: 40}},
		"no trial in a pause":   {pace{bytes: round, busy: 99, left: 1}, 99, pace{began: 99, bytes: 1, packedTime: 99}},
		"plain uses its lead":   {pace{plain: true, packedTime: 50, lead: 10}, 60, pace{plain: true, bytes: 1, packedTime: 50, lead: 10}},
		"plain is slower":       {pace{plain: true, packedTime: 50, lead: 10, pause: 3}, 61, pace{began: 61, bytes: 1, packedTime: 50, pause: 7, left: 7}},
		"the pause has a limit": {pace{plain: true, pause: 63}, 1, pace{began: 1, bytes: 1, pause: 64, left: 64}},
		"plain is faster":       {pace{plain: true, bytes: round, packedTime: 50, lead: 10, pause: 3}, 20, pace{plain: true, began: 20, bytes: 1, packedTime: 50, lead: 40}},
		"the lead has a limit":  {pace{plain: true, bytes: round, packedTime: 50, lead: 390}, 20, pace{plain: true, began: 20, bytes: 1, packedTime: 50, lead: 400}},
	} {
		p := c.before
		if packs := p.next(c.now, 1); p != c.want || packs == c.want.plain {
			t.Errorf("%s: packs is %t in %+v, want %+v", name, packs, p, c.want)
		}
	}
}

// Slower encodings within a round include the time in which other programs ran.
func TestPaceCountsTheFastestEncodingOfARound(t *testing.T) {
	p := pace{perByte: 1} // measured in an earlier round
	for i, step := range []struct{ waited, worked, busy time.Duration }{{0, 40, 40}, {5, 900, 85}, {0, 20, 105}} {
		if p.packed(10, step.waited, step.worked); p.busy != step.busy {
			t.Errorf("message %d: busy for %v, want %v", i, p.busy, step.busy)
		}
	}
}

func TestNothingIsPackedDuringATrial(t *testing.T) {
	p := new(Codec).Packer(here, there)
	p.pace = pace{plain: true, packedTime: time.Hour}
	if packed, ok := p.Pack(nil, text); ok || packed != nil {
		t.Errorf("packed to %d bytes", len(packed))
	}
}
