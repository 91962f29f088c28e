package tidy

import "testing"

func TestStreamsFindsCodeThatBypassesTheOwner(t *testing.T) {
	const direct = "package a\nfunc f() {\nfmt.Fprintln(os.Stderr, 1)\nfmt.Println(1)\nsignal.Notify(c, syscall.SIGPIPE)\nsignal.Notify(c)\n}\n"
	finds(t, Streams(treeOf(t, map[string]string{
		"cmd/internal/a/a.go":         direct,
		"cmd/internal/a/a_test.go":    direct,
		"cmd/internal/lifecycle/a.go": direct,
		"examples/a/a.go":             direct,
		"cmd/internal/b/b.go":         "package b\nfunc f() {\nchild.Stderr = os.Stderr\nsignal.Notify(c, syscall.SIGWINCH)\no.log = os.Stderr\n}\n",
	})),
		"cmd/internal/a/a.go:3: os.Stderr can block",
		"cmd/internal/a/a.go:4: fmt.Println can block",
		"cmd/internal/a/a.go:5: package lifecycle owns",
		"cmd/internal/a/a.go:6: package lifecycle owns",
		"cmd/internal/b/b.go:5: os.Stderr can block")
}
