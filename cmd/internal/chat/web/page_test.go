package web

import (
	"net/http"
	"testing"
)

func TestPageIsUnder100kB(t *testing.T) {
	b := invited(t, startServer(t))
	total := 0
	for name := range assets() {
		file := b.do("GET", "/"+name, "", "Accept-Encoding", "gzip").want(http.StatusOK, "")
		if file.Header.Get("Content-Encoding") != "gzip" || file.Header.Get("Content-Type") == "" {
			t.Errorf("%s: %v", name, file.Header)
		}
		total += len(file.body)
		b.do("GET", "/"+name, "", "If-None-Match", file.Header.Get("ETag")).want(http.StatusNotModified, "")
	}
	t.Logf("the page has %d bytes", total)
	if total == 0 || total >= 100_000 {
		t.Fail()
	}
}
