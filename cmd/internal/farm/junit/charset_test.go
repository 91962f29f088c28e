package junit

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

func declare(name, test string) string {
	return `<?xml version="1.1" encoding = '` + name + "'?>\r\n<testsuite><testcase name='" + test + "'/></testsuite>"
}

func TestEncodingsThatNeedNoTables(t *testing.T) {
	const name = "café – 5 €"
	wide := func(order unicode.Endianness, mark unicode.BOMPolicy, declared string) string {
		text, _ := unicode.UTF16(order, mark).NewEncoder().String(declare(declared, name))
		return text
	}
	for _, c := range []struct{ text, want, warning string }{
		{text: "\ufeff" + declare("Shift_JIS", name), want: name},
		{text: declare("UTF-16", name), want: name},
		{text: wide(unicode.LittleEndian, unicode.UseBOM, "UTF-8"), want: name},
		{text: wide(unicode.BigEndian, unicode.UseBOM, "UTF-16"), want: name},
		{text: wide(unicode.LittleEndian, unicode.IgnoreBOM, "UTF-16LE"), want: name},
		{text: wide(unicode.BigEndian, unicode.IgnoreBOM, "UTF-16BE"), want: name},
		{text: declare("ISO-8859-1", "caf\xe9"), want: "café"},
		{text: declare("windows-1252", "caf\xe9 \x96 5 \x80"), want: name},
		{text: declare("ISO-8859-1", name), want: name, warning: "is read as UTF-8"},
		{text: declare("UTF-8", "caf\xe9"), want: `caf\xe9`, warning: "invalid UTF-8"},
		{text: declare("Shift_JIS", "\x82\xa0"), want: `\x82\xa0`, warning: "use the full zyre program"},
	} {
		r, err := read(t, nil, c.text)
		if err != nil || outline(r) != "||"+c.want {
			t.Errorf("%q: got %q, %v", c.text, outline(r), err)
		}
		if got := strings.Join(r.Warnings, "|"); !strings.Contains(got, c.warning) || (got == "") != (c.warning == "") {
			t.Errorf("%q: warnings %q, want %q", c.text, got, c.warning)
		}
	}
}

func TestWindows1252AgreesWithItsTable(t *testing.T) {
	for b := range 256 {
		want := charmap.Windows1252.DecodeByte(byte(b))
		if got := string(new(reader).fromWindows1252([]byte{byte(b)}, "")); got != string(want) && want != '\ufffd' {
			t.Errorf("%#x is %q, want %q", b, got, want)
		}
	}
}

func TestOtherEncodingsAreLookedUp(t *testing.T) {
	charsets := func(name string) encoding.Encoding {
		return map[string]encoding.Encoding{"windows-1251": charmap.Windows1251}[name]
	}
	for text, want := range map[string]struct{ name, warning string }{
		declare("Windows-1251", "\xe4\xe0"): {name: "да"},
		declare("Windows-1251", "\x98"):     {"\ufffd", `it contains characters that are not valid in its encoding "windows-1251"`},
		declare("other", "\xe4"):            {`\xe4`, `its encoding "other" is unknown, and is read as UTF-8`},
	} {
		r := &reader{charsets: charsets}
		if got := r.repair([]byte(text)); !strings.Contains(got, "'"+want.name+"'") || strings.Join(r.warnings, "|") != want.warning {
			t.Errorf("%q: got %q, %q", text, got, r.warnings)
		}
	}
}
