package tidy

import (
	"fmt"
	"io/fs"
	"iter"
	"net/url"
	"path"
	"regexp"
	"strings"
)

// link matches the target of [text](target), ![alt](target) and of a reference
// definition "[name]: target".
var link = regexp.MustCompile(`\]\(\s*<?([^)\s>]+)[^)]*\)|^\[[^\]]+\]:\s*<?([^\s>]+)`)

// span matches a code span, whose brackets are not a link's.
var span = regexp.MustCompile("`[^`]*`")

// Links finds links in Markdown pages whose target is not in the repository: a file, a directory, or a heading
// of a page. External links are not checked.
func Links(t *Tree) []Finding {
	var found []Finding
	for _, page := range t.Texts {
		if path.Ext(page.Path) != ".md" {
			continue
		}
		for n, line := range prose(page.Body) {
			for _, hit := range link.FindAllStringSubmatch(span.ReplaceAllString(line, "``"), -1) {
				target := hit[1] + hit[2]
				if why := t.broken(page, target); why != "" {
					found = append(found, Finding{page.Path, n, fmt.Sprintf("link to %s: %s", target, why)})
				}
			}
		}
	}
	return found
}

// broken returns why a link's target does not resolve, or "" if it does.
func (t *Tree) broken(page *Text, target string) string {
	u, err := url.Parse(target)
	switch {
	case err != nil:
		return err.Error()
	case u.Scheme != "" || u.Host != "":
		return ""
	case path.IsAbs(u.Path):
		return "is absolute"
	}
	p := page.Path
	if u.Path != "" {
		p = path.Join(path.Dir(page.Path), u.Path)
		if _, err := fs.Stat(t.files, p); err != nil {
			return "no such file"
		}
	}
	if u.Fragment == "" || path.Ext(p) != ".md" {
		return ""
	}
	body, err := fs.ReadFile(t.files, p)
	if err != nil {
		return err.Error()
	}
	for _, line := range prose(string(body)) {
		if strings.HasPrefix(line, "#") && anchor(line) == u.Fragment {
			return ""
		}
	}
	return "no such heading in " + p
}

// anchor returns the name that a heading gets on the page: lower case, with dashes for spaces, and
// without other punctuation.
func anchor(heading string) string {
	heading = strings.TrimSpace(strings.TrimLeft(heading, "#"))
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-' || r == '_' || !strings.ContainsRune("`~!@#$%^&*()+=[]{}\\|;:'\",.<>/?“”‘’…→–—", r):
			return r
		}
		return -1
	}, strings.ToLower(heading))
}

// prose calls yield with the number and text of each line of a Markdown page
// that is not in a fenced code block.
func prose(body string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		n, fenced := 0, false
		for line := range strings.Lines(body) {
			n++
			if strings.HasPrefix(strings.TrimSpace(line), "```") {
				fenced = !fenced
				continue
			}
			if !fenced && !yield(n, strings.TrimRight(line, "\r\n")) {
				return
			}
		}
	}
}
