package calls

import (
	"strconv"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestKeysAreBounded(t *testing.T) {
	var k keys[int]
	for i := range maxKeys + 1 {
		k.add(0, "print", strconv.Itoa(i), i)
	}
	if _, known := k.find("print", "0"); known {
		t.Error("the oldest key is still known")
	}
	if place, known := k.find("print", "1"); !known || place != 1 {
		t.Errorf("the next one has the place %d, %v", place, known)
	}
}

func TestKeysExpireAfterTenMinutes(t *testing.T) {
	var k keys[int]
	k.add(0, "print", "old", 1)
	k.add(1, "print", "new", 2)
	k.expire(600 * second)
	check.Equal(t, "keys", len(k.latest), 1)
}
