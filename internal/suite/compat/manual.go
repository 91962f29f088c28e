package compat

import (
	"go/scanner"
	"go/token"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

const module = "github.com/zyremesh/go-zyre"

var (
	// code matches a block or a span of code in Markdown.
	code = regexp.MustCompile("(?s)```.*?```|`[^`\n]+`")
	// selector matches a word, or words that are joined by dots.
	selector = regexp.MustCompile(`\w+(\.\w+)*`)
	// listedPackage matches a link in the root's doc.go, and captures the package's directory.
	listedPackage = regexp.MustCompile(`\[` + regexp.QuoteMeta(module) + `/([\w/]+)\]`)
	// goExample matches the files of a package's examples.
	goExample = regexp.MustCompile(`(^|/)example\w*_test\.go$`)
)

// A Manual contains the names that users are shown by the README, the guides, the reference, the examples and the
// help. It compares words, so a name also counts as shown if the manual uses that word for something else.
type Manual struct {
	listed map[string]bool // the import paths of the packages that doc.go recommends
	code   map[string]bool // the words in code, and each pair of them that is joined by a dot
	text   map[string]bool // the same for all text
}

// ReadManual reads the manual of a repository.
func ReadManual(files fs.FS) (*Manual, error) {
	m := &Manual{listed: map[string]bool{}, code: map[string]bool{}, text: map[string]bool{}}
	index, err := fs.ReadFile(files, "doc.go")
	if err != nil {
		return nil, err
	}
	for _, link := range listedPackage.FindAllSubmatch(index, -1) {
		m.listed[module+"/"+string(link[1])] = true
	}
	return m, fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if base := entry.Name(); entry.IsDir() && (base == ".git" || base == "node_modules" || base == "testdata") {
			return fs.SkipDir
		}
		add := m.readerOf(name)
		if add == nil || entry.IsDir() {
			return nil
		}
		content, err := fs.ReadFile(files, name)
		add(string(content))
		return err
	})
}

// readerOf returns the method that adds a file, or nil if that is not part of the manual.
func (m *Manual) readerOf(name string) func(content string) {
	dir := path.Dir(name)
	isExample := strings.HasPrefix(name, "examples/")
	isTest := strings.HasSuffix(name, "_test.go")
	switch {
	case path.Ext(name) == ".md" && (name == "README.md" || dir == "docs/guide" || dir == "docs/reference" || isExample):
		return m.addPage
	case isExample && !isTest, m.listed[module+"/"+dir] && goExample.MatchString(name):
		return m.addCode
	case strings.HasPrefix(name, "cmd/") && path.Ext(name) == ".go" && !isTest:
		return m.addHelp
	}
	return nil
}

func (m *Manual) addPage(page string) {
	addWords(m.text, page)
	for _, part := range code.FindAllString(page, -1) {
		m.addCode(part)
	}
}

func (m *Manual) addCode(source string) {
	addWords(m.text, source)
	addWords(m.code, source)
}

// addHelp adds the sentences among the strings of a command's source.
func (m *Manual) addHelp(source string) {
	const minWords = 4 // more than a struct tag has
	var tokens scanner.Scanner
	tokens.Init(token.NewFileSet().AddFile("", -1, len(source)), []byte(source), nil, 0)
	for {
		_, kind, literal := tokens.Scan()
		if kind == token.EOF {
			return
		}
		if kind != token.STRING || len(strings.Fields(literal)) < minWords {
			continue
		}
		addWords(m.text, literal)
		if strings.Contains(strings.ToLower(literal), "json") { // Help has no markup, so any word may be a field.
			addWords(m.code, strings.ToLower(literal))
		}
	}
}

func addWords(to map[string]bool, text string) {
	for _, match := range selector.FindAllString(text, -1) {
		words := strings.Split(match, ".")
		for i, word := range words {
			to[word] = true
			if i > 0 {
				to[words[i-1]+"."+word] = true
			}
		}
	}
}

// ShowsVariable reports whether the manual mentions an environment variable.
func (m *Manual) ShowsVariable(name string) bool { return m.text[name] }

// ShowsField reports whether the manual shows a JSON field.
func (m *Manual) ShowsField(name string) bool { return m.code[name] }
