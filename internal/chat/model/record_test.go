package model

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

var (
	bobID   = zyre.ID{0xb0}
	carolID = zyre.ID{0xca}
	miaID   = strings.Repeat("a", GuestDigits)
)

func keyOf(name string) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(fmt.Appendf(nil, "%32s", name))
}

func TestCheckRecord(t *testing.T) {
	x := func(n int) string { return strings.Repeat("x", n) }
	sum := strings.Repeat("0", SumDigits)
	whisper := func(r *Record, guest string) {
		r.Room = Whispers
		r.To = Address{Node: carolID, Guest: guest}
	}
	for _, tt := range []struct {
		name    string
		isValid bool
		change  func(*Record)
	}{
		{"longest text", true, func(r *Record) { r.Text = x(16_200) }},
		{"longer text", false, func(r *Record) { r.Text = x(16_201) }},
		{"longest name", true, func(r *Record) { r.Name = x(255) }},
		{"longer name", false, func(r *Record) { r.Name = x(256) }},
		{"longer room", false, func(r *Record) { r.Room = x(256) }},
		{"longer host", false, func(r *Record) { r.Host = x(256) }},
		{"longer file name", false, func(r *Record) { r.File = File{Name: x(256), SHA256: sum} }},
		{"no sender", false, func(r *Record) { r.From.Node = zyre.ID{} }},
		{"from a guest", true, func(r *Record) { r.From.Guest = miaID }},
		{"short guest ID", false, func(r *Record) { r.From.Guest = miaID[1:] }},
		{"long guest ID", false, func(r *Record) { r.From.Guest = miaID + "a" }},
		{"upper-case guest ID", false, func(r *Record) { r.From.Guest = "aA" + miaID[2:] }},
		{"to a guest", true, func(r *Record) { whisper(r, miaID) }},
		{"to an invalid guest", false, func(r *Record) { whisper(r, "mia") }},
		{"room and receiver", false, func(r *Record) { r.To.Node = carolID }},
		{"neither room nor receiver", false, func(r *Record) { r.Room = "" }},
		{"negative order", false, func(r *Record) { r.Order = -1 }},
		{"greatest order", true, func(r *Record) { r.Order = 1<<53 - 2 }},
		{"greater order", false, func(r *Record) { r.Order = 1<<53 - 1 }},
		{"negative occurrence", false, func(r *Record) { r.Occurrence = -1 }},
		{"huge occurrence", false, func(r *Record) { r.Occurrence = MaxOrder + 1 }},
		{"empty file", true, func(r *Record) { r.File = File{SHA256: sum} }},
		{"largest file", true, func(r *Record) { r.File = File{Size: 4 << 30, SHA256: sum} }},
		{"larger file", false, func(r *Record) { r.File = File{Size: 4<<30 + 1, SHA256: sum} }},
		{"negative size", false, func(r *Record) { r.File = File{Size: -1, SHA256: sum} }},
		{"path as digest", false, func(r *Record) { r.File = File{SHA256: "0/../" + sum[5:]} }},
		{"signed", true, func(r *Record) { r.Sign(keyOf("bob")) }},
		{"only a signer", false, func(r *Record) { r.Signer = make([]byte, 32) }},
		{"only a signature", false, func(r *Record) { r.Signature = make([]byte, 64) }},
		{"short signer", false, func(r *Record) { r.Sign(keyOf("bob")); r.Signer = r.Signer[1:] }},
		{"plain text", true, func(r *Record) { r.Occurrence = 1 }},
		{"plain text with a file", false, func(r *Record) { r.Occurrence = 1; r.File.SHA256 = sum }},
		{"plain text from a guest", false, func(r *Record) { r.Occurrence = 1; r.From.Guest = miaID }},
		{"plain text as a whisper", false, func(r *Record) { r.Occurrence = 1; whisper(r, "") }},
		{"signed plain text", false, func(r *Record) { r.Occurrence = 1; r.Sign(keyOf("bob")) }},
	} {
		r := Record{Room: "CHAT", From: Address{Node: bobID}}
		tt.change(&r)
		if err := r.Check(); (err == nil) != tt.isValid {
			t.Errorf("%s: %v", tt.name, err)
		}
	}
}

func TestQuotaKeys(t *testing.T) {
	signer := []byte("key")
	seen := map[string]bool{}
	for _, r := range []Record{
		{Name: "bob"},
		{Name: "carol"},
		{Name: "bob", Ephemeral: true},
		{Name: "bob", Signer: signer},
		{Name: "bob", Signer: signer, From: Address{Guest: miaID}},
		{Name: "bob", Signer: []byte("other")},
	} {
		check.Equal(t, r.QuotaKey()+" is shared", seen[r.QuotaKey()], false)
		seen[r.QuotaKey()] = true
	}
	check.Equal(t, "quota after a rename", seen[(&Record{Name: "robert", Signer: signer}).QuotaKey()], true)
	unnamed := func(id zyre.ID) string { return (&Record{From: Address{Node: id}, Name: id.String()[:6]}).QuotaKey() }
	check.Equal(t, "quota of unnamed nodes", unnamed(bobID), unnamed(carolID))
}

func TestNamesAreTruncatedBetweenCharacters(t *testing.T) {
	check.Equal(t, "fitting", usertext.Truncate("aé", 3), "aé")
	check.Equal(t, "split", usertext.Truncate("aé", 2), "a")
	check.Equal(t, "long", ValidName(strings.Repeat("é", 200)), strings.Repeat("é", 127))
	check.Equal(t, "invalid", ValidName("a\xff"), "a\uFFFD")
}

func TestDigestNeeds32HexDigits(t *testing.T) {
	for text, isValid := range map[string]bool{miaID: true, miaID[2:]: false, miaID + "aa": false, "x" + miaID[1:]: false} {
		check.Equal(t, text, new(Digest).UnmarshalText([]byte(text)) == nil, isValid)
	}
}

// No peer can replace a message, because any other content has another ID.
func TestEveryFieldIsPartOfTheID(t *testing.T) {
	seen := map[Digest]string{}
	node := `"` + zyre.ID{1}.String() + `"`
	for _, text := range []string{
		`{}`, `{"room":"a"}`, `{"name":"a"}`, `{"host":"a"}`, `{"text":"a"}`, `{"order":1}`, `{"time":1}`, `{"heard":1}`,
		`{"to":{"guest":"a"}}`, `{"from":{"guest":"a"}}`, `{"to":{"node":` + node + `}}`, `{"from":{"node":` + node + `}}`,
		`{"file":{"name":"a"}}`, `{"file":{"sha256":"a"}}`, `{"file":{"size":1}}`, `{"fleeting":true}`, `{"signer":"YQ=="}`,
	} {
		var r Record
		check.NoError(t, json.Unmarshal([]byte(text), &r))
		if other, ok := seen[r.ID()]; ok {
			t.Errorf("%s has the ID of %s", text, other)
		}
		seen[r.ID()] = text
	}
}
