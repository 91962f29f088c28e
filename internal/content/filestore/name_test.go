package filestore

import (
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/filemq/engine"
)

func TestNamesRejectedOnAllSystems(t *testing.T) {
	for _, name := range []string{
		"", "..", "a/..", "/a", "a//b", ".hidden", "a/.git/config", ".filemq/journal", ".filemq", "x.ln", "a/b.ln", ".ln",
		"a\x00", "\xc3\x28", strings.Repeat("d/", maxDepth) + "f",
	} {
		for _, sys := range []nameRules{{}, {windows: true}} {
			if err := sys.check(name); !errors.Is(err, engine.ErrName) {
				t.Errorf("%q, %+v: %v", name, sys, err)
			}
		}
	}
}

func TestNamesThatWindowsMisinterprets(t *testing.T) {
	for _, name := range []string{
		"CON", "con", "nul.txt", "a/AUX.tar.gz", "com1", "LPT9.x", "COM¹", "CONIN$", "con .txt", "prn/x", "COM0",
		"a:b", "file::$DATA", `a\b`, `..\x`, "a?", "a*", `"a"`, "<a>", "a|b", "a.", "a ", "dir./x", "dir /x", "...",
	} {
		if err := (nameRules{windows: true}).check(name); !errors.Is(err, engine.ErrName) {
			t.Errorf("%q: %v", name, err)
		}
	}
	for _, name := range []string{"console", "com10", "COMX", "nul_", "a.b.c", "lpt", "aux1", "a b", "CONIN"} {
		if err := (nameRules{windows: true}).check(name); err != nil {
			t.Errorf("%q: %v", name, err)
		}
	}
}

func TestUnixNames(t *testing.T) {
	for _, name := range []string{"a:b", `a\b`, "con", "a.", "a ", "a?", "日本/ä", "x.lnx", "ln", strings.Repeat("x", 255)} {
		if err := (nameRules{}).check(name); err != nil {
			t.Errorf("%q: %v", name, err)
		}
	}
}

func TestNamesThatTheFileSystemRefuses(t *testing.T) {
	refused := &os.LinkError{Op: "renameat", Old: "a", New: "x:y.txt", Err: syscall.EINVAL}
	if err := nameRefused("x:y.txt", refused); !errors.Is(err, engine.ErrName) || !errors.Is(err, syscall.EINVAL) {
		t.Errorf("%v", err)
	}
	refused.Err = syscall.ENOENT // of exFAT in FUSE
	if err := nameRefused("x:y.txt", refused); !errors.Is(err, engine.ErrName) || strings.Contains(err.Error(), "renameat") {
		t.Errorf("in FUSE: %v", err)
	}
	if err := nameRefused("gone/x", refused); errors.Is(err, engine.ErrName) {
		t.Errorf("without its folder: %v", err)
	}
	if err := nameRefused("x", os.ErrPermission); err != os.ErrPermission {
		t.Errorf("another error: %v", err)
	}
}
