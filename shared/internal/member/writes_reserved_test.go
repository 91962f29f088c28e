package member

import (
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// Members do not remember reservations, so they must check a stamp like any other input.
func TestAReservedStampGrantsNoPermission(t *testing.T) {
	s := opened(t, "rules SELF keep m; ANN write m/{name}/*")
	ann := sender(enginetest.ID("ANN"))
	write := func(key string, stamp engine.Stamp, millis int64) error {
		_, err := s.m.WriteFor(s.now, ann, fmt.Appendf(nil, "ZKV1 SET %s\nstamp: %v\ntime: %d\n\nv", key, stamp, millis))
		return err
	}
	if _, _, ok := s.m.Reserve(s.now, ann, "BOB/a", epoch); ok {
		t.Error("a stamp was reserved for another member's key")
	}
	stamp, millis, _ := s.m.Reserve(s.now, ann, "ANN/a", epoch)
	for name, err := range map[string]error{
		"another key":            write("BOB/a", stamp, millis),
		"another writer":         write("ANN/a", engine.Stamp{Time: stamp.Time, Writer: self}, millis),
		"the last stamp":         write("ANN/a", engine.Stamp{Time: 1<<63 - 1, Writer: ann.ID}, millis),
		"a time after the stamp": write("ANN/a", stamp, stamp.Millis()+1),
	} {
		if err == nil {
			t.Errorf("a write with %s was accepted", name)
		}
	}
	if err := write("ANN/a", stamp, millis); err != nil {
		t.Fatal(err)
	}
	s.run("rules SELF keep m")
	if write("ANN/b", stamp, millis) == nil {
		t.Error("a write was accepted after the permission was revoked")
	}
}
