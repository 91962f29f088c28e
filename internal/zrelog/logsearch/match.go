package logsearch

import "bytes"

// satisfy reports whether each condition holds in some field.
func (f *Fields) satisfy(conditions []condition) bool {
	for i := range conditions {
		if !f.satisfyOne(&conditions[i]) && !f.hasNumber(&conditions[i]) {
			return false
		}
	}
	return true
}

// satisfyOne tests only the fields that contain the anchor of c, because one long search is faster than many short ones.
func (f *Fields) satisfyOne(c *condition) bool {
	if c.key == nil && len(c.phrase) < 2 {
		return hasPhrase(f.folded, c.phrase)
	}
	next := -1 // where the anchor occurs
	for _, each := range f.list {
		if next < each.start {
			i := bytes.Index(f.folded[each.start:], c.anchor)
			if i < 0 {
				return false
			}
			next = each.start + i
		}
		if next < each.end && c.holdsIn(f.folded[each.start:each.end], each.value-each.start) {
			return true
		}
	}
	return false
}

// holdsIn tests one field, which starts with a path of that length.
func (c *condition) holdsIn(field []byte, pathLength int) bool {
	if c.key == nil {
		return hasPhrase(field, c.phrase)
	}
	if at := bytes.Index(field[:pathLength], c.dottedKey); at >= 0 {
		return hasPhrase(field[at+len(c.dottedKey):], c.phrase)
	}
	return hasPair(field[pathLength:], c.key, c.phrase)
}

// hasPhrase reports whether folded text has the terms as adjacent words.
func hasPhrase(text []byte, phrase []Term) bool {
	if len(phrase) == 0 {
		return true
	}
	for at := 0; ; at++ {
		i := bytes.Index(text[at:], phrase[0].Word)
		if i < 0 {
			return false
		}
		at += i
		startsWord := at == 0 || !IsWordByte(text[at-1])
		if startsWord && startsWithPhrase(text[at:], phrase) {
			return true
		}
	}
}

func startsWithPhrase(text []byte, phrase []Term) bool {
	for _, term := range phrase {
		for len(text) > 0 && !IsWordByte(text[0]) {
			text = text[1:]
		}
		if !bytes.HasPrefix(text, term.Word) {
			return false
		}
		for text = text[len(term.Word):]; len(text) > 0 && IsWordByte(text[0]); text = text[1:] {
			if !term.IsPrefix {
				return false
			}
		}
	}
	return true
}
