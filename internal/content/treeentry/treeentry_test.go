package treeentry

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestALinkDiffersFromAFileWithItsTarget(t *testing.T) {
	link := LinkDigest("abc")
	const stored = "7a7972652073796d6c696e6b" + "5dae2223b00361a396177a9cb410ff61f20015ad"
	check.Equal(t, "the digest", hex.EncodeToString(link[:]), stored)
	check.Equal(t, "the link", IsLink(link), true)
	check.Equal(t, "the link in upper case", IsLinkHex(strings.ToUpper(stored)), true)
	check.Equal(t, "the file", IsLink(sha256.Sum256([]byte("abc"))), false)
}

func TestResolveStaysInside(t *testing.T) {
	for target, want := range map[string]string{
		"f": "@G/top/a/f", "./b//f/": "@G/top/a/b/f", "../f": "@G/top/f", "..": "@G/top", ".": "@G/top/a", "...": "@G/top/a/...",
		"": "", "/etc": "", "../..": "", "../../top/f": "", "b/..": "", "../b/../f": "",
	} {
		got, ok := Resolve("@G/top", "@G/top/a/link", target)
		check.Equal(t, target, got, want)
		check.Equal(t, target+" is accepted", ok, want != "")
	}
	_, ok := Resolve("top", "topless/link", "f")
	check.Equal(t, "a link in another directory", ok, false)
}

func TestALinkThatMayLeaveNeedsEveryName(t *testing.T) {
	for target, want := range map[string]string{"f": "top/a/f top/a/f/*", "../f": "top/f top/f/*", "../../f": "*", "/etc": "*", "b/../f": "*"} {
		var asked []string
		check.Equal(t, target, MayLink("top/a/link", target, func(name string) bool { asked = append(asked, name); return false }), false)
		check.Equal(t, target, strings.Join(asked, " "), want)
	}
}

func TestReservedNames(t *testing.T) {
	for _, name := range []string{".senders", "a/.FileMQ/journal", "a/.ſenders", "a/\u200c.file\u200dmq", "a/.results-1.new", "a/.senders ."} {
		check.Equal(t, name+" is state", IsState(name), true)
	}
	for name, isHidden := range map[string]bool{"senders": false, "a/b.filemq": false, "a/.sendersrc": true, ".a": true, "a.ln": true} {
		check.Equal(t, name+" is state", IsState(name), false)
		check.Equal(t, name+" is hidden", IsHidden(name), isHidden)
	}
}
