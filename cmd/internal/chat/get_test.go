package chat

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func wantFound(t *testing.T, c *Session, cases map[string]string) {
	t.Helper()
	for which, want := range cases {
		found, err := c.findAttachments(which)
		var names []string
		for _, m := range found {
			names = append(names, m.File.Name)
		}
		isExpectedError := err != nil && strings.Contains(err.Error(), want)
		if got := strings.Join(names, " "); got != want && !isExpectedError {
			t.Errorf("/get %s finds %q, %v; want %q", which, got, err, want)
		}
	}
}

func TestArgumentsOfGet(t *testing.T) {
	c, _ := newTestSession(t)
	wantFound(t, c, map[string]string{"": "Nobody has offered", "all": "Nobody has offered"})
	first := offerFiles(t, c, "a b.txt")[0]
	check.NoError(t, c.seat.Attach(t.Context(), talk.FirstRoom, "own", strings.NewReader("")))
	offerFiles(t, c, "trip/x", "trip/y", "z")
	wantFound(t, c, map[string]string{
		"": "trip/x trip/y z", "all": "a b.txt trip/x trip/y z", "a b.txt": "a b.txt", "2": "own", "2-2 2": "own",
		"1-4": "a b.txt trip/x trip/y", "5,3–4 4": "trip/x trip/y z", "trip": "trip/x trip/y", "trip/": "trip/x trip/y",
		"y": "trip/y", "trip/y": "trip/y", "4-6": "“6”", "4-3": "use 3-4", "3-": "“3-”", ",": "“,”",
		"1-10000": "“6”", "1-10001": "up to 10000", "1-99999999999": "No file",
	})
	c.saved[first.ID] = true
	wantFound(t, c, map[string]string{"ALL": "trip/x trip/y z"})
	offerFiles(t, c, "all")
	offerFiles(t, c, "3-4")
	wantFound(t, c, map[string]string{"all": "all", "3-4": "3-4", "": "3-4"})
}

func TestFilesListsWhatIsSaved(t *testing.T) {
	c, out := newTestSession(t)
	c.saved[offerFiles(t, c, "a", "b\x1b")[0].ID] = true
	out.Reset()
	c.listFiles("")
	check.Equal(t, "output", out.String(), "*   1  a (1 byte), saved\n*   2  b\\x1b (2 bytes)\n")
}

func TestALargeBatchIsReportedInTwoLines(t *testing.T) {
	c, out := newTestSession(t)
	c.isPiped = false
	batch := offerFiles(t, c, "a", "b", "c", "d", "e", "f")
	out.Reset()
	for _, m := range batch {
		c.onFetched(&talk.Event{Message: m, Who: talk.Who{Name: "a cache"}})
		c.onFetched(&talk.Event{Message: m, Who: talk.Who{Name: "bob"}, Asked: true})
	}
	check.Equal(t, "output", out.String(), "* bob has downloaded a.\n* bob has downloaded all 6 files.\n")
}
