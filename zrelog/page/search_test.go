package page

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zrelog"
)

func TestSearchIgnoresAccentsAndColors(t *testing.T) {
	s := serve(t, Options{})
	s.add(time.Minute, 1, zrelog.Record{
		Text: "\x1b[31mFATAL\x1b[0m in der Küche", Attrs: map[string]any{zrelog.AttrReason: "\x1b[1mheat"},
	})
	for _, path := range []string{
		fmt.Sprintf("/api/v1/happenings?text=fatal+in+der+kuche&from=%d&to=%d", now.Add(-time.Hour).UnixMilli(), now.UnixMilli()),
		"/api/v1/entries?text=fatal+kuche",
	} {
		_, _, body := s.get(path)
		if !strings.Contains(body, "FATAL in der Küche") || strings.Contains(body, `\u001b`) {
			t.Errorf("%s returns %s, want the line without its color codes", path, body)
		}
	}
}
