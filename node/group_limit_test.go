package node

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

func TestTheLimitOfOwnGroupsIsExplained(t *testing.T) {
	cfg := Config{ID: zre.ID{1}, Port: 9, Limits: Limits{Groups: 5000}}
	for i := range 1023 {
		cfg.Groups = append(cfg.Groups, strconv.Itoa(i))
	}
	e := check.Must(New(cfg))
	var fx Effects
	e.Start(0, &fx)
	for range 2 {
		check.NoError(t, e.Do(0, &JoinGroup{Group: "last"}, &fx))
	}
	cfg.Groups = append(cfg.Groups, "last", "too many")
	_, atStart := New(cfg)
	for _, err := range []error{atStart, e.Do(0, &JoinGroup{Group: "too many"}, &fx)} {
		if !errors.Is(err, ErrTooLarge) || !strings.Contains(err.Error(), "1025 groups: peers accept at most 1024") {
			t.Errorf("got %v", err)
		}
	}
	check.Equal(t, "groups", len(e.Groups()), 1024)
}
