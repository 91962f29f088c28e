package story

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/zrelog/store"
)

// maxEarlier is the number of earlier values that a row of similar lines shows.
const maxEarlier = 5

// maxEarlierBytes limits the length of each of those values.
const maxEarlierBytes = 40

// differences records how the lines of a row differ.
type differences struct {
	earlier     []string // the distinct numbers that earlier lines had instead
	hasMore     bool     // earlier is incomplete
	attrs       uint32   // the checksum of the latest line's attributes
	attrsDiffer bool
}

// repeat adds a line to a row. It differs from the row's text at most in its digits.
func (r *Row) repeat(c *Change) {
	d := &r.differences
	d.attrsDiffer = d.attrsDiffer || c.attrs != d.attrs
	d.attrs = c.attrs
	old := r.Text
	r.Text = c.Text
	if d.hasMore && len(d.earlier) == maxEarlier {
		return
	}
	numbers := differingNumbers(old, c.Text)
	switch {
	case numbers == "" || slices.Contains(d.earlier, numbers):
	case len(d.earlier) == maxEarlier || len(numbers) > maxEarlierBytes:
		d.hasMore = true
	default:
		d.earlier = append(d.earlier, strings.Clone(numbers))
	}
}

// repeatDetail describes a row that combines several lines.
func (r *Row) repeatDetail() string {
	d := &r.differences
	span := lasting(time.Duration(r.Last - r.At))
	earlier := strings.Join(d.earlier, ", ")
	var how []string
	switch {
	case len(d.earlier) > 0 && d.hasMore:
		how = append(how, "earlier ones had "+earlier+" and other numbers")
	case len(d.earlier) > 0:
		how = append(how, "earlier ones had "+earlier)
	case d.hasMore:
		how = append(how, "earlier ones had other numbers")
	}
	if d.attrsDiffer {
		how = append(how, "their attributes differ")
	}
	if len(how) == 0 {
		return fmt.Sprintf("%s times in %s", grouped(r.Lines), span)
	}
	return fmt.Sprintf("Last of %s similar lines in %s; %s", grouped(r.Lines), span, strings.Join(how, "; "))
}

// differingNumbers returns the numbers of old that are different in text, separated by slashes.
func differingNumbers(old, text string) string {
	if old == text {
		return ""
	}
	isText := func(r rune) bool { return r < '0' || r > '9' }
	current := strings.FieldsFunc(text, isText)
	var differing []string
	for i, number := range strings.FieldsFunc(old, isText) {
		if number != current[i] {
			differing = append(differing, number)
		}
	}
	return strings.Join(differing, "/")
}

// checksumOf returns a checksum of a line's attributes, which a Story does not keep.
func checksumOf(attrs map[string]any) uint32 {
	if len(attrs) == 0 {
		return 0
	}
	return crc32.ChecksumIEEE(store.AppendAttrs(make([]byte, 0, 128), attrs))
}
