package fileguard

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"testing"
)

func TestRecoverRebuildsOnlyReceiptsThatTheResultsProve(t *testing.T) {
	v1, v2 := digestOf("v1").String(), digestOf("v2").String()
	results := "\x00\x00"
	for _, name := range []string{"lost", "outdated", "intact", "edited", "removed", "deleted", "../outside"} {
		results += fmt.Sprintf(`{"file":%q,"state":"ok","sha256":%q}`+"\n", name, v2)
	}
	results += `{"file":"deleted"}` + "\n" + `{"file":"no digest","sha256":"00"}`
	files := map[string]string{"results": results, "lost": "v2", "outdated": "v2", "intact": "v2", "edited": "mine", "deleted": "v2", "local": "v2"}
	s := openWith(t, files, Receipt{Name: "outdated", Sender: "ann", SHA256: v1}, Receipt{Name: "intact", Sender: "bob", SHA256: v2})
	for _, want := range [][]string{{"lost", "outdated"}, nil} {
		if names, err := s.Recover(t.Context(), "results"); err != nil || !slices.Equal(names, want) {
			t.Errorf("recovered %v, %v, want %v", names, err, want)
		}
	}
	want := []Receipt{
		{Name: "intact", Sender: "bob", SHA256: v2}, {Name: "lost", Sender: "unknown", SHA256: v2}, {Name: "outdated", Sender: "ann", SHA256: v2},
	}
	if !slices.Equal(s.All(), want) {
		t.Errorf("the receipts are %v, want %v", s.All(), want)
	}
	if names, err := s.Recover(t.Context(), "missing"); names != nil || err != nil {
		t.Errorf("without results: %v, %v", names, err)
	}
	if _, err := s.Recover(t.Context(), "."); !errors.Is(err, fs.ErrExist) {
		t.Errorf("with a directory for the results: %v", err)
	}
}
