package talk

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestBatchesAreDistinguished(t *testing.T) {
	f := newFixture(t)
	for range 2 { // in the same millisecond
		f.must(f.host.Send(t.Context(), FirstRoom, f.staged(f.host, "dir/a", "a"), f.staged(f.host, "dir/b", "b")))
	}
	m := f.want(FirstRoom, "", "", "", "")
	for i := range m {
		check.Equal(t, "batch", m[i].Batch, Batch{ID: m[i/2*2].Batch.ID, Index: i % 2, Count: 2})
	}
	check.Equal(t, "same ID", m[0].Batch.ID == m[2].Batch.ID, false)

	r := f.room(FirstRoom).entries[0].Record
	for name, change := range map[string]func(*record){
		"node":  func(r *record) { r.From.Node = bobID },
		"guest": func(r *record) { r.From.Guest = miaID },
		"room":  func(r *record) { r.Room = "TEA" },
		"count": func(r *record) { r.Text = "1/3" },
	} {
		other := r
		change(&other)
		check.Equal(t, "joins with another "+name, other.Batch().ID == r.Batch().ID, false)
	}
}

func TestOnlyAValidCaptionMakesABatch(t *testing.T) {
	for text, count := range map[string]int{
		"1/2": 2, "1000/1000": 1000, "1/1001": 0, "0/2": 0, "3/2": 0, "1/1": 0, "01/2": 0, "1/2 ": 0, "+1/2": 0, "": 0,
	} {
		check.Equal(t, text, (&record{Text: text, File: File{Name: "a"}}).Batch().Count, count)
	}
	check.Equal(t, "without a file", (&record{Text: "1/2"}).Batch(), Batch{})
}

func TestSafePath(t *testing.T) {
	for name, want := range map[string]string{
		"Plan für 2027.txt": "Plan für 2027.txt", "../../.bashrc": "bashrc", `C:\x\a.txt`: "C_/x/a.txt", "..": "file", "": "file", "/a/": "a",
		"a/../.ssh/./key": "a/ssh/key", "a/.../b": "a/file/b", "con/b": "_con/b",
		"-rf": "rf", "a.txt:stream": "a.txt_stream", "a. . ": "a", "nul": "_nul", "Com1 .tar.gz": "_Com1 .tar.gz", "console": "console",
		"a\x1b\n\u202egpj.exe": "a___gpj.exe", strings.Repeat("é", 150) + ".txt": strings.Repeat("é", 100) + ".txt",
	} {
		check.Equal(t, name, SafePath(name), want)
	}
}

func TestLegitimateNamesAreKept(t *testing.T) {
	longest := strings.Repeat("語", 84) + ".md"
	for _, name := range []string{
		"Screenshot 9.41\u202fAM.png", "a\u00a0b", "会議\u3000資料", "می\u200cروم", "👩\u200d💻", "🏴\U000e0067\U000e007f", "\u200fשלום.doc", longest,
	} {
		check.Equal(t, "name", SafePath(name), name)
	}
	check.Equal(t, "hidden", SafePath("\u200c.git/a"), "git/a")
	check.Equal(t, "numbered", Numbered(longest, 2), strings.Repeat("語", 66)+" (2).md")
}

func TestLongPathsKeepTheirName(t *testing.T) {
	long := strings.Repeat("d", 245)
	for name, want := range map[string]string{
		"/a//../b\xff":            "a/b\uFFFD",
		"top/" + long + "/a.jpg":  "top/" + long + "/a.jpg",
		"top/" + long + "/ab.jpg": "top/ab.jpg",
		long + long + ".jpg":      long[:maxStem] + ".jpg",
	} {
		check.Equal(t, "path", cleanPath(name), want)
	}
}
