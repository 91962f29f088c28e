package letterscmd

import (
	"errors"
	"io"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestAddress(t *testing.T) {
	id := zyre.ID{1}
	longest := strings.Repeat("x", maxName)
	for to, want := range map[string]string{"ann": "ann", longest: longest, "@print": "print", id.String(): id.String()} {
		var l letters.Letter
		name, err := ReceiverAddress(&l, to)
		got := name + l.Service
		if !l.To.IsZero() {
			got += l.To.String()
		}
		if err != nil || got != want {
			t.Errorf("%s: got %q, %v", to, got, err)
		}
	}
	for _, to := range []string{"", longest + "x", "@inbox", "@", "@a.b", zyre.ID{}.String()} {
		if _, err := ReceiverAddress(&letters.Letter{}, to); err == nil {
			t.Errorf("%q is accepted", to)
		}
	}
}

func TestFailuresForgetTheOldestLetter(t *testing.T) {
	f := BoxFailures{Limit: 1}
	for i := range maxFailing + 1 {
		_ = f.Add(strconv.Itoa(i), io.EOF)
	}
	if f.Refusal("0") != nil || f.Refusal("1") == nil {
		t.Errorf("got %v and %v", f.Refusal("0"), f.Refusal("1"))
	}
}

func TestOnlyOneProgramHoldsTheLock(t *testing.T) {
	path := filepath.Join(t.TempDir(), "box")
	turn, err := AwaitTurn(t.Context(), path, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	defer turn.Close()
	if _, err := TakeTurn(path); !errors.Is(err, ErrPosting) {
		t.Errorf("got %v", err)
	}
}
