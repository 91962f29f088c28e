package record

import (
	"errors"
	"testing"
)

func TestEndRecord(t *testing.T) {
	derive := func(info string) (key [keySize]byte) { copy(key[:], info[len(info)-6:]); return key }
	end := NewSession(AES256GCM, derive, false).SealEnd(nil)
	h, err := ParseStreamHeader(end)
	if err != nil || h.Payload != 0 || h.RecordSize() != len(end) || len(end) != EndSize {
		t.Fatalf("%x has the header %+v: %v", end, h, err)
	}
	if _, err := NewSession(AES256GCM, derive, true).Open(nil, h, end); err != nil {
		t.Error(err)
	}
	if _, err := NewSession(AES256GCM, derive, false).Open(nil, h, end); !errors.Is(err, ErrInvalid) {
		t.Errorf("reflected: %v", err)
	}
	if _, err := ParseHeader(end); !errors.Is(err, ErrInvalid) {
		t.Errorf("in ZMTP: %v", err)
	}
}
