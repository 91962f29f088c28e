package chat

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// maxNumbers limits the numbers that the ranges of one /get may cover.
const maxNumbers = 10 * talk.MaxBatch

// A sentenceError is an error whose text is shown to the user as it is.
type sentenceError string

func (e sentenceError) Error() string { return string(e) }

// findAttachments resolves the argument of /get or /files to at least one attachment. The name of an attachment
// takes precedence over "all" and ranges.
func (c *Session) findAttachments(which string) ([]talk.Message, error) {
	if n, err := strconv.Atoi(which); err == nil {
		if m, ok := c.style.Numbered(n); ok {
			return []talk.Message{m}, nil
		}
	}
	offers := c.offers()
	named := filter(offers, func(m talk.Message) bool {
		return isNamed(m.File.Name, which) || isNamed(path.Base(m.File.Name), which)
	})
	isInDirectory := func(m talk.Message) bool {
		dir, _, ok := strings.Cut(m.File.Name, "/")
		return ok && isNamed(dir, strings.TrimSuffix(which, "/"))
	}
	inDirectory := filter(offers, isInDirectory)
	isAll := strings.EqualFold(which, "all")
	isForAnyOffer := which == "" || isAll
	switch {
	case isForAnyOffer && len(offers) == 0:
		return nil, sentenceError("Nobody has offered you a file.")
	case which == "":
		return batchOf(offers[len(offers)-1], offers), nil
	case len(named) > 0:
		return []talk.Message{c.latestUnsaved(named)}, nil
	case len(inDirectory) > 0:
		return batchOf(c.latestUnsaved(inDirectory), inDirectory), nil
	case !isAll:
		return c.findNumbered(which)
	}
	if unsaved := filter(offers, c.isUnsaved); len(unsaved) > 0 {
		return unsaved, nil
	}
	return nil, errAllSaved
}

var errAllSaved = sentenceError("All files are already saved.")

// offers returns the attachments that others have sent and those of notes, oldest first. It is safe for concurrent use.
func (c *Session) offers() (offers []talk.Message) {
	for _, room := range append(c.talk.Rooms(), talk.Whispers) {
		offers = append(offers, filter(c.seat.Messages(room, -1), func(m talk.Message) bool { return m.File != talk.File{} && isReceived(m) })...)
	}
	slices.SortStableFunc(offers, func(a, b talk.Message) int { return a.Time.Compare(b.Time) })
	return offers
}

func isReceived(m talk.Message) bool { return !m.Own || m.IsNote() || m.Earlier != "" }

func filter(messages []talk.Message, keep func(talk.Message) bool) (kept []talk.Message) {
	for _, m := range messages {
		if keep(m) {
			kept = append(kept, m)
		}
	}
	return kept
}

func isNamed(name, typed string) bool { return name == typed || lookup.SameName(name, unquoted(typed)) }

// batchOf returns the offers that were sent together with m, including m.
func batchOf(m talk.Message, offers []talk.Message) []talk.Message {
	if m.Batch.ID == "" {
		return []talk.Message{m}
	}
	return filter(offers, func(other talk.Message) bool { return other.Batch.ID == m.Batch.ID })
}

func (c *Session) isUnsaved(m talk.Message) bool {
	isInInbox := c.files.inbox != nil && c.files.inbox.received.has(m.ID)
	return !c.saved[m.ID] && !isInInbox
}

// latestUnsaved returns the latest offer that is not saved yet, or else the latest.
func (c *Session) latestUnsaved(offers []talk.Message) talk.Message {
	if unsaved := filter(offers, c.isUnsaved); len(unsaved) > 0 {
		offers = unsaved
	}
	return offers[len(offers)-1]
}

// findNumbered resolves numbers and ranges, such as "1 3-7".
func (c *Session) findNumbered(which string) (found []talk.Message, err error) {
	notFound := func(what string) error {
		return sentenceError(fmt.Sprintf("No file has the number or name “%s”. The number is shown with the offer; /search finds old offers.", what))
	}
	numbers, err := parseRanges(which)
	if errors.Is(err, errNotRanges) {
		return nil, notFound(which)
	}
	for _, n := range numbers {
		m, ok := c.style.Numbered(n)
		switch {
		case !ok:
			return nil, notFound(strconv.Itoa(n))
		case isReceived(m) || len(numbers) == 1: // a range may span the user's own files, whose numbers are not shown
			found = append(found, m)
		}
	}
	if err == nil && len(found) == 0 {
		err = sentenceError("These are all your own files.")
	}
	return found, err
}

var errNotRanges = errors.New("not a list of numbers and ranges")

// parseRanges returns the distinct numbers in a list of numbers and ranges, in ascending order.
func parseRanges(list string) (numbers []int, err error) {
	list = strings.ReplaceAll(list, "–", "-")
	for word := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }) {
		from, to, isRange := strings.Cut(word, "-")
		if !isRange {
			to = from
		}
		first, firstErr := strconv.ParseUint(from, 10, 31)
		last, lastErr := strconv.ParseUint(to, 10, 31)
		switch {
		case firstErr != nil || lastErr != nil:
			return nil, errNotRanges
		case first > last:
			return nil, sentenceError(fmt.Sprintf("The range %s is reversed: use %d-%d.", word, last, first))
		case uint64(len(numbers))+last-first >= maxNumbers:
			return nil, sentenceError(fmt.Sprintf("Ranges may cover up to %d files. /get all saves every file.", maxNumbers))
		}
		for n := first; n <= last; n++ {
			numbers = append(numbers, int(n))
		}
	}
	if len(numbers) == 0 {
		return nil, errNotRanges
	}
	slices.Sort(numbers)
	return slices.Compact(numbers), nil
}

// listFiles lists the attachments that /get would save for the same argument.
func (c *Session) listFiles(which string) {
	files, err := c.findAttachments(which)
	if err != nil {
		c.note("%s", console.Escape(err.Error()))
		return
	}
	lines := make([]string, len(files))
	for i, m := range files {
		lines[i] = fmt.Sprintf("%3d  %s (%s)", c.style.Number(m), console.Escape(m.File.Name), usertext.Size(m.File.Size))
		if !c.isUnsaved(m) && !c.files.getting[m.ID] {
			lines[i] += ", saved"
		}
	}
	c.display.List(lines)
}
