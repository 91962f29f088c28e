package main

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
)

func TestJUnitFilesAreReadInTheirDeclaredEncoding(t *testing.T) {
	for declared, c := range map[string]struct {
		encoding.Encoding
		name string
	}{
		"Shift_JIS":   {japanese.ShiftJIS, "表示\u3000ｿ"},
		"cp932":       {japanese.ShiftJIS, "表示"},
		"euc_jp":      {japanese.EUCJP, "表示"},
		"ISO-2022-JP": {japanese.ISO2022JP, "表示"},
		"MS949":       {korean.EUCKR, "시험"},
		"GB2312":      {simplifiedchinese.GBK, "测试"},
		"ISO-8859-15": {charmap.ISO8859_15, "5 €"},
		"MacRoman":    {charmap.Macintosh, "café"},
		"IBM850":      {charmap.CodePage850, "café"},
	} {
		raw, err := c.NewEncoder().Bytes([]byte(`<?xml version="1.0" encoding="` + declared + `"?><testsuite><testcase name="` + c.name + `"/></testsuite>`))
		if err != nil {
			t.Fatal(err)
		}
		path := filepath.Join(t.TempDir(), "report.xml")
		if err := os.WriteFile(path, raw, 0o600); err != nil {
			t.Fatal(err)
		}
		r, err := junit.Read([]string{path}, nil, lookupCharset)
		if err != nil {
			t.Fatalf("%s: %v", declared, err)
		}
		if got := r.Suites[0].Cases[0].Name; got != c.name || len(r.Warnings) > 0 {
			t.Errorf("%s: got %q, and the warnings %q", declared, got, r.Warnings)
		}
	}
}
