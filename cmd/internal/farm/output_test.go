package farm

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"
)

func TestLongOutputLeavesMemory(t *testing.T) {
	var o Output
	defer o.Close()
	var want bytes.Buffer
	for i := range 50_000 {
		s := []Stream{Stdout, Stdout, Stderr}[i%3]
		fmt.Fprintf(&want, "%c%d\n", s, i)
		if err := o.Add(s, fmt.Appendln(nil, i)); err != nil || len(o.buffer) > maxInMemory {
			t.Fatalf("%d bytes in memory, %v", len(o.buffer), err)
		}
	}
	var got bytes.Buffer
	err := o.Each(func(s Stream, text []byte) error {
		_, err := fmt.Fprintf(&got, "%c%s", s, text)
		return err
	})
	if err != nil || !bytes.Equal(got.Bytes(), want.Bytes()) {
		t.Errorf("%d bytes, want %d; %v", got.Len(), want.Len(), err)
	}
	excerpt, err := o.Excerpt(Stderr, 12)
	if text := string(excerpt); err != nil || !strings.HasPrefix(text, "2\n5\n8\n\n[") || !strings.HasSuffix(text, "left out]\n49997\n") {
		t.Errorf("%q, %v", excerpt, err)
	}
}

func TestShortOutputIsItsOwnExcerpt(t *testing.T) {
	var o Output
	o.Add(Stdout, []byte("12345"))
	o.Add(Stdout, []byte("67890"))
	if got, err := o.Excerpt(Stdout, 10); string(got) != "1234567890" || err != nil {
		t.Errorf("%q, %v", got, err)
	}
}

func TestExcerptAtItsLimit(t *testing.T) {
	for text, want := range map[string]string{
		"123456":     "123456",
		"1234567":    "123\n[1 bytes are left out]\n567",
		"1234567890": "123\n[4 bytes are left out]\n890",
		"12ä5ä89":    "12\n[3 bytes are left out]\n89",
	} {
		var o Output
		for i := range len(text) {
			o.Add(Stdout, []byte{text[i]})
			o.Add(Stderr, []byte("other"))
			o.Add(Stdout, nil)
		}
		got, _ := o.Excerpt(Stdout, 6)
		wantText(t, string(got), want)
	}
}

func TestOutputSpillsOnlyAboveTheLimit(t *testing.T) {
	var o Output
	o.Add(Stdout, nil)
	if o.Add(Stdout, make([]byte, maxInMemory-headerSize)); o.spill != nil {
		t.Error("spilled at the limit")
	}
	o.Add(Stdout, []byte("x"))
	spill := o.spill
	if err := o.Each(func(Stream, []byte) error { return io.ErrClosedPipe }); err != io.ErrClosedPipe {
		t.Errorf("Each returned %v", err)
	}
	if o.Close(); spill == nil || spill.Close() == nil || o.spill != nil {
		t.Error("the file was not created, or not closed")
	}
}
