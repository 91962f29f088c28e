package engine

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestUnusualTimesAreAnnounced(t *testing.T) {
	for _, year := range []int{1965, 1970, 2261, 2300} {
		e := Entry{Path: "/file", SHA256: SHA256{1}, ModTime: time.Date(year, 6, 1, 0, 0, 0, 0, time.UTC)}
		headers := headersOf(&e)
		check.Equal(t, "the announced time", announced(&headers).ModTime.Unix(), e.ModTime.Unix())
	}
}
