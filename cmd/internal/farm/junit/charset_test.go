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

func TestTheMarkOrTheDeclarationDecidesTheEncoding(t *testing.T) {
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
		{text: wide(unicode.LittleEndian, unicode.UseBOM, "UTF-16") + "\n", want: name, warning: "are replaced"},
		{text: strings.Join(strings.Split(declare("UTF-16LE", "a"), ""), "\x00"), want: "a", warning: "zero bytes"},
		{text: declare("US-ASCII", name), want: name},
		{text: declare("UTF-8", "\ufffd"), want: "\ufffd"},
		{text: declare("ISO-8859-1", "caf\xe9"), want: "café"},
		{text: declare("ISO-8859-1", "café"), want: "cafÃ©"},
		{text: declare("windows-1252", "caf\xe9 \x96 5 \x80"), want: name},
		{text: declare("UTF-8", "caf\xe9"), want: "caf\ufffd", warning: "are replaced"},
		{text: "\ufeff" + declare("UTF-8", "caf\xe9"), want: "caf\ufffd", warning: "are replaced"},
		{text: declare("Shift_JIS", "a\x82"), want: "a\ufffd", warning: "use the full zyre program"},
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

func TestOtherEncodingsAreLookedUp(t *testing.T) {
	charsets := func(name string) encoding.Encoding {
		return map[string]encoding.Encoding{"windows-1251": charmap.Windows1251}[name]
	}
	for text, want := range map[string]struct{ name, warning string }{
		declare("Windows-1251", "\xe4\xe0"): {name: "да"},
		declare("Windows-1251", "\x98"):     {"\ufffd", "it contains bytes that are invalid in its encoding, which are replaced"},
		declare("other", "ä"):               {"ä", `its encoding "other" is unknown, and is read as UTF-8`},
	} {
		r := &reader{charsets: charsets}
		if got := r.repair([]byte(text)); !strings.Contains(got, "'"+want.name+"'") || strings.Join(r.warnings, "|") != want.warning {
			t.Errorf("%q: got %q, %q", text, got, r.warnings)
		}
	}
}
