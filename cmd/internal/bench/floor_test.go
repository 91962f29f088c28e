package bench

import (
	"bytes"
	"io"
	"testing"
	"testing/iotest"
)

// floorStream returns count messages as floor writes them.
func floorStream(t *testing.T, count, size int) []byte {
	t.Helper()
	var b bytes.Buffer
	w := newFloorWriter(&b, size)
	for range count {
		if err := w.message(); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.flush(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestFloorFramesAreZMTP(t *testing.T) {
	got := floorStream(t, 1, 3)
	want := []byte{1, 6, 0xaa, 0xa1, 2, 2, 0, 1, 0, 3, 0, 0, 0}
	if !bytes.Equal(got, want) {
		t.Errorf("message of 3 bytes: % x, want % x", got, want)
	}
	got = floorStream(t, 1, 256)
	want = []byte{1, 6, 0xaa, 0xa1, 2, 2, 0, 1, 2, 0, 0, 0, 0, 0, 0, 1, 0}
	if !bytes.HasPrefix(got, want) || len(got) != len(want)+256 {
		t.Errorf("message of 256 bytes: %d bytes, % x, want % x", len(got), got[:20], want)
	}
}

func TestFloorReaderCountsAcrossReadBoundaries(t *testing.T) {
	for _, size := range []int{0, 1, 64, 255, 256, 5000, floorRead + 1} {
		const count = 7
		stream := floorStream(t, count, size)
		for name, r := range map[string]io.Reader{
			"whole":    bytes.NewReader(stream),
			"one byte": iotest.OneByteReader(bytes.NewReader(stream)),
			"half":     iotest.HalfReader(bytes.NewReader(stream)),
		} {
			if name == "one byte" && size > 5000 {
				continue // slow, and it tests nothing new
			}
			f := newFloorReader(r, size)
			got := 0
			for {
				n, err := f.read()
				got += n
				if err == io.EOF {
					break
				}
				if err != nil {
					t.Fatal(err)
				}
			}
			if got != count || f.kept != 0 || f.bytes != uint64(count*size) {
				t.Errorf("size %d, %s: %d messages of %d bytes, %d left; want %d", size, name, got, f.bytes, f.kept, count)
			}
		}
	}
}

func TestFloorReaderRejectsABadHeader(t *testing.T) {
	for name, stream := range map[string][]byte{
		"one frame":     {0, 6, 0xaa, 0xa1, 2, 2, 0, 1},
		"short header":  {1, 5, 0xaa, 0xa1, 2, 2, 0, 0, 0},
		"signature":     {1, 6, 0xaa, 0xa2, 2, 2, 0, 1, 0, 0},
		"three frames":  {1, 6, 0xaa, 0xa1, 2, 2, 0, 1, 1, 0, 0, 0},
		"wrong version": {1, 6, 0xaa, 0xa1, 2, 3, 0, 1, 0, 0},
	} {
		if n, err := newFloorReader(bytes.NewReader(stream), 0).read(); n != 0 || err != errFloorFrame {
			t.Errorf("%s: %d messages, %v", name, n, err)
		}
	}
}
