package web

import (
	"archive/zip"
	"mime"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestDownloadsKeepNamesAndDates(t *testing.T) {
	const name = "9.41\u202fAM 🏴\U000e0067\U000e007f.txt"
	date := time.Date(2019, 5, 1, 12, 0, 1, 0, time.UTC)
	s := startServer(t)
	b := joined(t, s, "Mia")
	b.announce("k", fileSpec{Name: "absurd", Modified: 1 << 62}, fileSpec{Name: name, Modified: date.UnixMilli()})
	b.finish("k", office, "").want(http.StatusOK, `"sent":true`)
	m := s.chat.Host().Messages("office", 1)[0]
	header := b.do("GET", "/api/files/"+m.ID, "").Header
	_, disposition, _ := mime.ParseMediaType(header.Get("Content-Disposition"))
	check.Equal(t, "name", disposition["filename"], name)
	check.Equal(t, "date", header.Get("Last-Modified"), date.Format(http.TimeFormat))

	archive := b.do("GET", lastBatch(s)+"/zip", "").body
	files := check.Must(zip.NewReader(strings.NewReader(archive), int64(len(archive)))).File
	check.Equal(t, "absurd date", files[0].Modified.Unix(), m.Time.Unix())
	check.Equal(t, "name in the archive", files[1].Name, name)
	check.Equal(t, "date in the archive", files[1].Modified.Unix(), date.Unix())
}

func TestStreamingReadersExtractAnArchive(t *testing.T) {
	s := startServer(t)
	sendBatch(t, s.chat.Host(), "trip/a", "trip/b")
	archive := joined(t, s, "Mia").do("GET", lastBatch(s)+"/zip", "").body
	for tool, flags := range map[string]string{"jar": "x", "bsdtar": "-xf-"} {
		t.Run(tool, func(t *testing.T) {
			if tool == "jar" {
				long.Only(t) // Java takes long to start.
			}
			if exec.CommandContext(t.Context(), tool, "--version").Run() != nil {
				t.Skip(tool + " is not installed")
			}
			extract := exec.CommandContext(t.Context(), tool, flags)
			extract.Dir = t.TempDir()
			extract.Stdin = strings.NewReader(archive)
			if out, err := extract.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			check.Equal(t, "content", string(check.Must(os.ReadFile(filepath.Join(extract.Dir, "trip", "b")))), "trip/b")
		})
	}
}
