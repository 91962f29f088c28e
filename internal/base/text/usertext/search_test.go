package usertext

import (
	"strings"
	"testing"
)

func TestCaseAndAccentsAreIgnored(t *testing.T) {
	for text, typed := range map[string]string{
		"Müller": "MULLER", "cafe\u0301": "café", "Nguyễn Đức": "nguyen duc", "ΟΔΟΣ": "οδός", "Łódź": "lodz", "Søren": "soren",
		"STRAẞE": "strasse", "İzmir ılık": "izmir ILIK", "Ёлка": "елка", "مُحَمَّد": "محمد", "أحـمد": "احمد", "שָׁלוֹם": "שלום",
		"ज़रा": "जरा", "ＴＥＡ": "tea", "ｶﾞ": "ガ", "می\u200cروم": "میروم", "❤\ufe0f": "❤", "ᲐᲜᲐ": "ანა",
	} {
		if Fold(text) != Fold(typed) {
			t.Errorf("%q folds to %q, but %q to %q", text, Fold(text), typed, Fold(typed))
		}
	}
}

func TestOtherWordsDoNotMatch(t *testing.T) {
	for text, typed := range map[string]string{"한": "하", "かぎ": "かき", "कुल": "कल", "ดู": "ดี", "≠": "="} {
		if strings.Contains(Fold(text), Fold(typed)) {
			t.Errorf("%q matches %q", typed, text)
		}
	}
}

func TestFoldLimitsGrowth(t *testing.T) {
	ligatures := strings.Repeat("\ufdfa", 8000)
	if got, most := len(Fold(ligatures)), maxGrowth*len(ligatures)+spareBytes; got > most {
		t.Errorf("%d bytes became %d, want at most %d", len(ligatures), got, most)
	}
	for _, text := range []string{strings.Repeat("한", 8000), strings.Repeat("ΐ", 8000), "\ufdfa\ufdfa"} {
		if !strings.HasSuffix(Fold(text+" End"), " end") {
			t.Errorf("the end of %.9q is missing", text)
		}
	}
}
