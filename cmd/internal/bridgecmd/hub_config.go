package bridgecmd

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
)

// maxIncludes limits the nesting depth of included files.
const maxIncludes = 16

// includeOrText matches an include directive. It also matches strings and comments, to skip the
// word "include" inside them.
var includeOrText = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|'[^']*'|(?:^|\s)(?:#|//).*|` +
	`(?:^|[{,;])\s*((?i:include)\s+("[^"]*"|'[^']*'|[^\s,;}:={]+)\s*[,;]?)`)

// configText is a configuration file in UTF-8, with its includes expanded.
type configText struct {
	lines   []string
	places  []string // where each line comes from, as file:line
	altered bool     // true if the server cannot read the files itself
}

// readConfig reads a NATS server configuration file. Its errors never quote values from the file.
func readConfig(path string) (*server.Options, error) {
	var t configText
	if err := t.add(path, 0); err != nil {
		return nil, err
	}
	opts := &server.Options{}
	var err error
	if t.altered {
		err = opts.ProcessConfigString(strings.Join(t.lines, "\n") + "\n")
		opts.ConfigFile = path
	} else {
		err = opts.ProcessConfigFile(path)
	}
	problems := []error{err}
	if list := interface{ Errors() []error }(nil); errors.As(err, &list) {
		problems = list.Errors() // without warnings
	}
	if err == nil || len(problems) == 0 {
		return opts, nil
	}
	return nil, t.explain(path, problems)
}

// add appends a file and those that it includes.
func (t *configText) add(path string, depth int) error {
	if depth > maxIncludes {
		return fmt.Errorf("%s: include files are nested too deeply or form a cycle", path)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	text, err := textfile.Decode(data)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	unix := []byte("\n")
	same := bytes.Equal(bytes.ReplaceAll(data, []byte("\r\n"), unix), bytes.ReplaceAll([]byte(text), []byte("\r\n"), unix))
	canBeReread := disk.IsRegular(path)
	t.altered = t.altered || !same || !canBeReread
	if inner := strings.TrimSpace(text); depth > 0 && strings.HasPrefix(inner, "{") && strings.HasSuffix(inner, "}") {
		text = strings.Replace(text[:strings.LastIndexByte(text, '}')], "{", "", 1) // It is written as JSON.
	}
	for i, line := range strings.Split(text, "\n") {
		if err := t.addLine(line, path, i+1, depth); err != nil {
			return err
		}
	}
	return nil
}

func (t *configText) addLine(line, path string, number, depth int) error {
	for {
		head, included, rest := cutInclude(line)
		t.lines = append(t.lines, head)
		t.places = append(t.places, fmt.Sprintf("%s:%d", path, number))
		if included == "" {
			return nil
		}
		if err := t.add(filepath.Join(filepath.Dir(path), included), depth+1); err != nil {
			return err
		}
		line = rest
	}
}

// cutInclude cuts a line around its first include, and returns the name of that file.
func cutInclude(line string) (head, included, rest string) {
	for _, m := range includeOrText.FindAllStringSubmatchIndex(line, -1) {
		if m[2] >= 0 {
			return line[:m[2]], strings.Trim(line[m[4]:m[5]], `"'`), line[m[3]:]
		}
	}
	return line, "", ""
}
