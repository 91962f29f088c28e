package node

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestAHelloWithoutRoomForAcknowledgmentsIsAnError(t *testing.T) {
	cfg := Config{ID: zre.ID{1}}
	for i := range zre.DefaultHeaders - 1 {
		cfg.Headers = append(cfg.Headers, zre.Header{Name: fmt.Sprint("H", i), Value: "1"})
	}
	if _, err := New(cfg); !errors.Is(err, ErrTooLarge) {
		t.Errorf("got %v, want ErrTooLarge", err)
	}
}

func TestAFullHelloOmitsOptionalHeaders(t *testing.T) {
	for room, want := range map[int]string{
		2: "X-ZYRE-SESSION X-ZYRE-ACKS",
		3: "X-ZYRE-SESSION X-ZYRE-LIMITS X-ZYRE-ACKS",
	} {
		s := newScript()
		for i := range zre.DefaultHeaders - room {
			s.cfg.Headers = append(s.cfg.Headers, zre.Header{Name: fmt.Sprint("H", i), Value: "1"})
		}
		if failure := s.outputOf(t, "start"); failure != "" {
			t.Fatalf("with room for %d headers: %s", room, failure)
		}
		hello := s.outputOf(t, "1s heard A0000000 port 5000 from 10.0.0.2", "1s up out1 local 10.0.0.1:33000 remote 10.0.0.2:5000 peer A0000000")
		var added []string
		for word := range strings.FieldsSeq(hello) {
			if name, _, _ := strings.Cut(word, "="); strings.HasPrefix(name, "X-ZYRE-") {
				added = append(added, name)
			}
		}
		if got := strings.Join(added, " "); got != want {
			t.Errorf("with room for %d headers, HELLO has %s, want %s", room, got, want)
		}
	}
}
