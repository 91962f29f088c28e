package zre

import (
	"bytes"
	"strings"
	"testing"
)

func TestAppendHeadWritesWhatOthersRead(t *testing.T) {
	for _, v := range vectors {
		want := unhex(t, v.frames)[0]
		prefix := []byte("before")
		got := AppendHead(prefix, &v.msg)
		if !bytes.Equal(got, append(prefix, want...)) {
			t.Errorf("%s: got %x, want %x", v.name, got[len(prefix):], want)
		}
		if n := HeadSize(&v.msg); n != len(want) {
			t.Errorf("%s: HeadSize is %d, want %d", v.name, n, len(want))
		}
	}
}

func TestAppendHeadOfAnUnknownKindIsTheCommonPart(t *testing.T) {
	m := Msg{Kind: 99, Seq: 0x0102, Group: "ignored"}
	want := []byte{0xaa, 0xa1, 99, 2, 1, 2}
	if got := AppendHead(nil, &m); !bytes.Equal(got, want) || HeadSize(&m) != len(want) {
		t.Errorf("got %x, size %d; want %x", got, HeadSize(&m), want)
	}
}

func TestPutSeqChangesNothingElse(t *testing.T) {
	for _, v := range vectors {
		for _, seq := range []uint16{0, 1, 0x1234, 65535} {
			head := AppendHead(nil, &v.msg)
			PutSeq(head, seq)
			m := v.msg
			m.Seq = seq
			if want := AppendHead(nil, &m); !bytes.Equal(head, want) {
				t.Errorf("%s, sequence %d: got %x, want %x", v.name, seq, head, want)
			}
		}
	}
}

func TestAppendHeadPanicsOnOversizedFields(t *testing.T) {
	defer func() {
		if s, ok := recover().(string); !ok || !strings.HasPrefix(s, "invariant:") {
			t.Errorf("recovered %q, want a broken invariant", s)
		}
	}()
	AppendHead(nil, &Msg{Kind: KindShout, Group: text(256)})
}
