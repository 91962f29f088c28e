package attachments

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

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
