package record

import (
	"bytes"
	"iter"
	"slices"
	"strings"
)

// The limits of a record, in bytes. The size of a key with its value is the length of its line.
const (
	MaxSize = 8 << 20
	MaxKey  = 255
)

// AppendLine appends one write to b. An empty value deletes the key. Neither may contain a tab or a line break.
func AppendLine(b []byte, key, value string) []byte {
	b = append(append(b, key...), '\t')
	return append(append(b, value...), '\n')
}

// SizeOf returns how much a key with this value adds to the size of a record.
func SizeOf(key, value string) int {
	if value == "" {
		return 0
	}
	return len(key) + len(value) + len("\t\n")
}

// Content is the keys of a record with their values. The zero value is empty.
type Content struct {
	values map[string]string
	size   int

	// The index for Keys. Both slices may contain deleted keys.
	sorted  []string // nil if there is no index
	added   []string // the keys that were created since sorted was built
	changes int      // how many keys were created or deleted since then
}

// Get returns the value of a key, or "".
func (c *Content) Get(key string) string { return c.values[key] }

// Size returns the length of the result of Lines.
func (c *Content) Size() int { return c.size }

// Apply performs the writes in lines.
func (c *Content) Apply(lines []byte) {
	if c.values == nil {
		c.values = map[string]string{}
	}
	for line := range bytes.Lines(lines) {
		k, v, _ := bytes.Cut(bytes.TrimSuffix(line, []byte("\n")), []byte("\t"))
		key, value := string(k), string(v)
		old := c.values[key]
		c.size += SizeOf(key, value) - SizeOf(key, old)
		if value == "" {
			delete(c.values, key)
		} else {
			c.values[key] = value
		}
		if c.sorted != nil && (old == "") != (value == "") {
			c.noteChange(key, value != "")
		}
	}
}

// noteChange updates the index. It drops one that is outdated, so that each change pays a constant share of rebuilding it.
func (c *Content) noteChange(key string, isAdded bool) {
	const share = 64
	if isAdded {
		c.added = append(c.added, key)
	}
	c.changes++
	if c.changes > share+len(c.sorted)/share {
		c.sorted = nil
		c.added = nil
		c.changes = 0
	}
}

func (c *Content) allKeys() []string {
	keys := make([]string, 0, len(c.values))
	for key := range c.values { // in any order
		keys = append(keys, key)
	}
	slices.Sort(keys)
	return keys
}

// Keys yields the keys that begin with prefix, in order, together with those in more. It may include deleted ones.
func (c *Content) Keys(prefix string, more []string) iter.Seq[string] {
	if c.sorted == nil {
		c.sorted = c.allKeys()
	}
	first, _ := slices.BinarySearch(c.sorted, prefix)
	more = slices.DeleteFunc(slices.Concat(more, c.added), func(key string) bool { return !strings.HasPrefix(key, prefix) })
	slices.Sort(more)
	return func(yield func(string) bool) {
		lists, last := [2][]string{c.sorted[first:], more}, ""
		for len(lists[0])+len(lists[1]) > 0 {
			next := &lists[0]
			if len(lists[0]) == 0 || (len(lists[1]) > 0 && lists[1][0] < lists[0][0]) {
				next = &lists[1]
			}
			key := (*next)[0]
			*next = (*next)[1:]
			if !strings.HasPrefix(key, prefix) || (key != last && !yield(key)) {
				return
			}
			last = key
		}
	}
}

// Lines returns the writes that create the content, in the order of their keys. It may run concurrently with Keys.
func (c *Content) Lines() []byte {
	lines := make([]byte, 0, c.size)
	for _, key := range c.allKeys() {
		lines = AppendLine(lines, key, c.values[key])
	}
	return lines
}
