package talk

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestCheckRecord(t *testing.T) {
	x := func(n int) string { return strings.Repeat("x", n) }
	sum := strings.Repeat("0", sumDigits)
	whisper := func(r *record, guest string) {
		r.Room = Whispers
		r.To = Address{Node: carolID, Guest: guest}
	}
	for _, tt := range []struct {
		name    string
		isValid bool
		change  func(*record)
	}{
		{"longest text", true, func(r *record) { r.Text = x(16_200) }},
		{"longer text", false, func(r *record) { r.Text = x(16_201) }},
		{"longest name", true, func(r *record) { r.Name = x(255) }},
		{"longer name", false, func(r *record) { r.Name = x(256) }},
		{"longer room", false, func(r *record) { r.Room = x(256) }},
		{"longer host", false, func(r *record) { r.Host = x(256) }},
		{"longer file name", false, func(r *record) { r.File = File{Name: x(256), SHA256: sum} }},
		{"no sender", false, func(r *record) { r.From.Node = zyre.ID{} }},
		{"from a guest", true, func(r *record) { r.From.Guest = miaID }},
		{"short guest ID", false, func(r *record) { r.From.Guest = miaID[1:] }},
		{"long guest ID", false, func(r *record) { r.From.Guest = miaID + "a" }},
		{"upper-case guest ID", false, func(r *record) { r.From.Guest = "aA" + miaID[2:] }},
		{"to a guest", true, func(r *record) { whisper(r, miaID) }},
		{"to an invalid guest", false, func(r *record) { whisper(r, "mia") }},
		{"room and receiver", false, func(r *record) { r.To.Node = carolID }},
		{"neither room nor receiver", false, func(r *record) { r.Room = "" }},
		{"negative order", false, func(r *record) { r.Order = -1 }},
		{"greatest order", true, func(r *record) { r.Order = 1<<53 - 2 }},
		{"greater order", false, func(r *record) { r.Order = 1<<53 - 1 }},
		{"negative occurrence", false, func(r *record) { r.Occurrence = -1 }},
		{"huge occurrence", false, func(r *record) { r.Occurrence = maxOrder + 1 }},
		{"empty file", true, func(r *record) { r.File = File{SHA256: sum} }},
		{"largest file", true, func(r *record) { r.File = File{Size: 4 << 30, SHA256: sum} }},
		{"larger file", false, func(r *record) { r.File = File{Size: 4<<30 + 1, SHA256: sum} }},
		{"negative size", false, func(r *record) { r.File = File{Size: -1, SHA256: sum} }},
		{"path as digest", false, func(r *record) { r.File = File{SHA256: "0/../" + sum[5:]} }},
		{"signed", true, func(r *record) { r.sign(keyOf("bob")) }},
		{"only a signer", false, func(r *record) { r.Signer = make([]byte, 32) }},
		{"only a signature", false, func(r *record) { r.Signature = make([]byte, 64) }},
		{"short signer", false, func(r *record) { r.sign(keyOf("bob")); r.Signer = r.Signer[1:] }},
		{"plain text", true, func(r *record) { r.Occurrence = 1 }},
		{"plain text with a file", false, func(r *record) { r.Occurrence = 1; r.File.SHA256 = sum }},
		{"plain text from a guest", false, func(r *record) { r.Occurrence = 1; r.From.Guest = miaID }},
		{"plain text as a whisper", false, func(r *record) { r.Occurrence = 1; whisper(r, "") }},
		{"signed plain text", false, func(r *record) { r.Occurrence = 1; r.sign(keyOf("bob")) }},
	} {
		r := record{Room: FirstRoom, From: Address{Node: bobID}}
		tt.change(&r)
		if err := r.check(); (err == nil) != tt.isValid {
			t.Errorf("%s: %v", tt.name, err)
		}
	}
}

func TestQuotaKeys(t *testing.T) {
	signer := []byte("key")
	seen := map[string]bool{}
	for _, r := range []record{
		{Name: "bob"},
		{Name: "carol"},
		{Name: "bob", Ephemeral: true},
		{Name: "bob", Signer: signer},
		{Name: "bob", Signer: signer, From: Address{Guest: miaID}},
		{Name: "bob", Signer: []byte("other")},
	} {
		check.Equal(t, r.quotaKey()+" is shared", seen[r.quotaKey()], false)
		seen[r.quotaKey()] = true
	}
	check.Equal(t, "quota after a rename", seen[(&record{Name: "robert", Signer: signer}).quotaKey()], true)
	unnamed := func(id zyre.ID) string { return (&record{From: Address{Node: id}, Name: id.String()[:6]}).quotaKey() }
	check.Equal(t, "quota of unnamed nodes", unnamed(bobID), unnamed(carolID))
}

func TestNamesAreTruncatedBetweenCharacters(t *testing.T) {
	check.Equal(t, "fitting", usertext.Truncate("aé", 3), "aé")
	check.Equal(t, "split", usertext.Truncate("aé", 2), "a")
	check.Equal(t, "long", validName(strings.Repeat("é", 200)), strings.Repeat("é", 127))
	check.Equal(t, "invalid", validName("a\xff"), "a\uFFFD")
}

func TestDigestNeeds32HexDigits(t *testing.T) {
	for text, isValid := range map[string]bool{miaID: true, miaID[2:]: false, miaID + "aa": false, "x" + miaID[1:]: false} {
		check.Equal(t, text, new(digest).UnmarshalText([]byte(text)) == nil, isValid)
	}
}
