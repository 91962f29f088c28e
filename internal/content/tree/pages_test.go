package tree

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// numbered returns a listing with count files.
func numbered(count int) Listing {
	l := Listing{dir("")}
	for i := range count {
		l = append(l, file(fmt.Sprintf("photo-%05d.jpg", i), i))
	}
	return l
}

// transmit returns the listing that a receiver gets.
func transmit(pages Pages) (Listing, error) {
	var received Pages
	for _, page := range pages {
		parsed, err := ParsePage(page.Data)
		if err != nil || parsed.ID != page.ID {
			return nil, fmt.Errorf("page %x arrives as %x: %w", page.ID, parsed.ID, err)
		}
		received = append(received, parsed)
	}
	return received.Listing()
}

func TestPagesRoundTrip(t *testing.T) {
	forSeeds(t, func(g generator) error {
		l := g.listing()
		g.unsettle(l)
		for i := range l {
			if l[i].Group = g.IntN(3) - 1; l[i].Kind.HasContent() {
				l[i].ModTime = pick[int64](g, math.MinInt64, -1, 0, math.MaxInt64)
			}
		}
		if got, err := transmit(l.Pages(nil)); err != nil || !areEqual(got, l) {
			return fmt.Errorf("got %v and error %v, want %v", got, err, l)
		}
		return nil
	})
}

func TestAChangeAffectsOnlyItsPage(t *testing.T) {
	g, l := generator{rand.New(rand.NewPCG(1, 0))}, numbered(2000)
	old := l.Pages(nil)
	if mean := len(l) / len(old); mean < meanPage/2 || mean > 2*meanPage {
		t.Fatalf("a page has %d entries on average", mean)
	}
	for range 300 {
		l = slices.Clone(l)
		at, limit := pick(g, 1+g.IntN(len(l)-1), len(l)-1), 1
		switch g.IntN(3) {
		case 0:
			l[at] = new(*l[at])
			l[at].ModTime++
		case 1:
			l = slices.Delete(l, at, at+1)
		default:
			l = l.Replace(nil, Listing{file(fmt.Sprint(l[at].Name, g.IntN(1000)), 2)})
			limit = 2 // The name may end a page.
		}
		pages := l.Pages(old)
		check.Equal(t, "the pages are the same without the old ones", bytes.Equal(pages.IDs(), l.Pages(nil).IDs()), true)
		added := slices.DeleteFunc(slices.Clone(pages), func(p Page) bool { return bytes.Contains(old.IDs(), p.ID[:]) })
		if len(added) > limit {
			t.Fatalf("a change at %d makes %d new pages", at, len(added))
		}
		old = pages
	}
	check.Equal(t, "the listing arrives", areEqual(check.Must(transmit(old)), l), true)
}

func TestAPageIsLimited(t *testing.T) {
	var l Listing
	for _, page := range numbered(2 * maxPage).Pages(nil) {
		l = append(l, page.Entries[:len(page.Entries)-1]...) // without the names that end a page
	}
	pages := l.Pages(nil)
	check.Equal(t, "the entries of the first page", len(pages[0].Entries), maxPage)
	check.Equal(t, "the listing arrives", areEqual(check.Must(transmit(pages)), l), true)
	_, err := ParsePage(slices.Concat(pages[0].Data, pages[1].Data))
	check.Equal(t, "the error of a longer page", err, ErrMalformed)
}

func TestMalformedListingsAreRefused(t *testing.T) {
	for name, l := range map[string]Listing{
		"empty":                       nil,
		"no top":                      {file("a", 2)},
		"the top is a file":           {file("", 2)},
		"out of order":                {dir(""), file("b", 2), file("a", 2)},
		"a name twice":                {dir(""), file("a", 2), file("a", 3)},
		"out of order, then in order": {dir(""), file("b", 2), file("a", 2), file("c", 2)},
		"no parent":                   {dir(""), file("a/b", 2)},
		"below a link":                {dir(""), file("a", 1), file("a/b", 2)},
		"below an unseen one":         {dir(""), {Name: "a", Kind: Unknown}, file("a/b", 2)},
		"a kind of a copy":            {dir(""), {Name: "a", Kind: Gone}},
		"more than rwx":               {dir(""), {Name: "a", Mode: 0o4755}},
		"a negative size":             {dir(""), {Name: "a", Size: -1}},
		"a long name":                 {dir(""), file(strings.Repeat("a", maxName+1), 2)},
	} {
		if _, err := transmit(l.Pages(nil)); err == nil {
			t.Errorf("%s: it was accepted", name)
		}
	}
}

func FuzzParsePage(f *testing.F) {
	data := Listing{dir(""), dir("a"), file("a/b", 2), {Name: "c", Kind: Unknown}}.Pages(nil)[0].Data
	for n := range len(data) + 1 {
		f.Add(data[:n])
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		page, err := ParsePage(data)
		if err != nil {
			return
		}
		l, err := Pages{page}.Listing()
		if err != nil {
			return
		}
		check.Equal(t, "it survives another round trip", areEqual(check.Must(transmit(l.Pages(nil))), l), true)
		check.Equal(t, "the deletions in an empty copy", len(NewPlan(l, nil, plainPolicy()).Delete), 0)
	})
}
