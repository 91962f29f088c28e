package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
)

// module is the import path of the repository's root.
const module = "github.com/zyremesh/go-zyre"

var (
	// message matches a line that a test has logged, and captures its text.
	message = regexp.MustCompile(`^\s+\S+\.go:\d+: (.*)`)
	// progress matches the lines that go test prints only with -v or -json.
	progress = regexp.MustCompile(`^(=== [A-Z]+ |PASS\n)`)
)

// An event is a line of go test -json.
type event struct{ Action, Package, Test, Output string }

// A recorder holds back the output of each package until it ends, and discards that of the tests that have not failed.
type recorder struct {
	out     io.Writer
	results *json.Encoder
	held    map[string][]event // by package
}

// record saves the results in a new file, so that several steps can record concurrently.
func record(dir string, in io.Reader, out io.Writer) (err error) {
	file, err := os.CreateTemp(dir, "*.jsonl")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	r := recorder{out: out, results: json.NewEncoder(file), held: map[string][]event{}}
	lines := bufio.NewReader(in)
	for {
		line, readErr := lines.ReadString('\n')
		if err := r.handle(line); err != nil {
			return err
		}
		if readErr == io.EOF {
			break
		}
		if readErr != nil {
			return readErr
		}
	}
	for pkg := range r.held { // go test was killed
		err = errors.Join(err, r.print(pkg))
	}
	return err
}

func (r *recorder) handle(line string) error {
	var e event
	if json.Unmarshal([]byte(line), &e) != nil || e.Action == "" {
		_, err := io.WriteString(r.out, line) // from another command
		return err
	}
	switch e.Action {
	case "build-output":
		_, err := io.WriteString(r.out, e.Output)
		return err
	case "output":
		if !progress.MatchString(e.Output) {
			r.held[e.Package] = append(r.held[e.Package], e)
		}
	case "pass", "skip", "fail":
		if e.Test == "" {
			return r.print(e.Package)
		}
		return r.endTest(e)
	}
	return nil
}

func (r *recorder) endTest(end event) error {
	res := result{Dir: "." + strings.TrimPrefix(end.Package, module), Name: end.Test, Action: end.Action}
	if end.Action == "fail" {
		return r.results.Encode(res)
	}
	r.held[end.Package] = slices.DeleteFunc(r.held[end.Package], func(e event) bool {
		if m := message.FindStringSubmatch(e.Output); m != nil && e.Test == end.Test && end.Action == "skip" {
			res.Reason = m[1] // The last one is that of t.Skip.
		}
		return e.Test == end.Test
	})
	return r.results.Encode(res)
}

func (r *recorder) print(pkg string) error {
	var text strings.Builder
	for _, e := range r.held[pkg] {
		text.WriteString(e.Output)
	}
	delete(r.held, pkg)
	_, err := io.WriteString(r.out, text.String())
	return err
}
