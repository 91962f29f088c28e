package rollout

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func queryWith(field, element string, count int) []byte {
	return []byte(`{"run":"r","` + field + `":[` + strings.Repeat(element+",", count-1) + element + "]}")
}

func TestALongListIsRefusedBeforeItIsDecoded(t *testing.T) {
	if _, err := parseRequest(queryWith("files", `{"name":"a,b"}`, engine.MaxFiles)); err != nil {
		t.Errorf("the longest valid query: %v", err)
	}
	if _, err := parseRequest(queryWith("files", "null", engine.MaxFiles+1)); err == nil {
		t.Error("one file too many is accepted")
	}
	for _, field := range []string{"files", "FILES", "offers"} {
		body := queryWith(field, "{}", 100_000)
		limit := uint64(len(body))
		var err error
		if n := hosttest.Allocated(limit, func() { _, err = parseRequest(body) }); n > limit || err == nil {
			t.Errorf("%s: %d bytes of input allocate %d, and the error is %v", field, limit, n, err)
		}
	}
}

func TestInventoriesAreLimitedPerKey(t *testing.T) {
	r := new(Receiver)
	begun := 0
	for range maxListings {
		if r.listings.add("guest", 1, maxListings) {
			begun++
		}
	}
	if begun != maxListings/4*3 || !r.listings.add("ann", 1, maxListings) {
		t.Errorf("one key has %d inventories, and all have %d", begun, r.listings.open.Total())
	}
}
