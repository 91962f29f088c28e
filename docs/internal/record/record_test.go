package main

import (
	"encoding/xml"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestRenderKeepsTextAndTiming(t *testing.T) {
	output := make([]line, rows)
	output[0] = line{text: `  * "a" <b> & c`}
	output[rows-1] = line{at: finalPause, text: "last"}
	var svg struct {
		Style string   `xml:"style"`
		Texts []string `xml:"svg>g>text"`
	}
	if err := xml.Unmarshal(render("zyre demo", output), &svg); err != nil {
		t.Fatal(err)
	}
	want := []string{"$ zyre demo"}
	for _, l := range output {
		want = append(want, l.text)
	}
	if !slices.Equal(svg.Texts, want) {
		t.Errorf("got the lines %q, want %q", svg.Texts, want)
	}
	// The last line arrives halfway through the loop, and is the first that does not fit.
	if scroll := "50.00%{transform:translateY(-19px)}"; !strings.Contains(svg.Style, scroll) {
		t.Errorf("the style lacks %s:\n%s", scroll, svg.Style)
	}
}

func TestReadLinesHasALimit(t *testing.T) {
	output := strings.Repeat("line\n", maxLines)
	if lines, err := readLines(strings.NewReader(output), time.Now()); err != nil || len(lines) != maxLines {
		t.Errorf("got %d lines and %v, want %d", len(lines), err, maxLines)
	}
	if _, err := readLines(strings.NewReader(output+"one more\n"), time.Now()); err == nil {
		t.Error("output above the limit was accepted")
	}
}
