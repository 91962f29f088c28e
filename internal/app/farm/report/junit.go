package report

import (
	"bufio"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/farm"
	"github.com/zyremesh/go-zyre/internal/app/farm/redact"
	"github.com/zyremesh/go-zyre/internal/app/farm/scratch"
	"github.com/zyremesh/go-zyre/internal/disk/savefile"
	"github.com/zyremesh/go-zyre/internal/text/safetext"
)

// maxInJUnit limits each output stream of a job in the XML, because CI servers reject large files.
const maxInJUnit = 512 << 10

// junit writes JUnit XML. The totals precede the test cases, so the cases are buffered in a temporary
// file.
type junit struct {
	path, service           string
	cases                   *scratch.File
	buffer                  *bufio.Writer
	tests, failures, errors int
}

type testCase struct {
	XMLName  xml.Name      `xml:"testcase"`
	Name     string        `xml:"name,attr"`
	Class    string        `xml:"classname,attr"`
	Seconds  string        `xml:"time,attr"`
	Property *property     `xml:"properties>property"`
	Failure  *junitProblem `xml:"failure"`
	Reruns   []rerun       `xml:"rerunFailure"`
	Flaky    []rerun       `xml:"flakyFailure"`
	Error    *junitProblem `xml:"error"`
	Stdout   *text         `xml:"system-out"`
	Stderr   *text         `xml:"system-err"`
}

type property struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value,attr"`
}

type junitProblem struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr"`
	Text    string `xml:",cdata"`
}

type rerun struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr"`
	Output  text   `xml:"stackTrace"`
}

type text struct {
	Text string `xml:",cdata"`
}

var errUnfinished = errors.New("the run is still in progress, or was killed")

// openJUnit overwrites an existing file with an "unfinished" report. Otherwise, if this run is killed,
// CI would show the results of the previous one.
func openJUnit(path, service string) (*junit, error) {
	if savefile.Replaces(path) {
		j, err := newJUnit(path, service)
		if err != nil {
			return nil, err
		}
		if err := errors.Join(j.write(time.Now(), errUnfinished), j.cases.Close()); err != nil {
			return nil, err
		}
	}
	return newJUnit(path, service)
}

func newJUnit(path, service string) (*junit, error) {
	if err := savefile.Check(path); err != nil {
		return nil, fmt.Errorf("--junit: %w", err)
	}
	cases, err := scratch.New()
	if err != nil {
		return nil, err
	}
	return &junit{path: path, service: service, cases: cases, buffer: bufio.NewWriter(cases)}, nil
}

func (j *junit) add(result *farm.Result, secrets redact.Values) error {
	stdout, stderr, err := excerpts(result, secrets)
	if err != nil {
		return err
	}
	c := testCase{Name: safetext.Line(result.Input), Seconds: seconds(result.Took)}
	if worker := workerOf(result); worker != "" {
		c.Property = &property{Name: "worker", Value: worker}
	}
	// Many viewers show only the text of a failure, so repeat the output there.
	problem := &junitProblem{Message: safetext.Line(result.Reason), Type: string(result.Verdict), Text: stdout + stderr}
	switch result.Verdict {
	case farm.OK:
	case farm.Failed:
		c.Failure = problem
	default:
		c.Error = problem
	}
	if stdout != "" {
		c.Stdout = &text{stdout}
	}
	if stderr != "" {
		c.Stderr = &text{stderr}
	}
	if err := c.addReruns(result, secrets); err != nil {
		return err
	}
	return j.addCase(&c)
}

// excerpts returns both output streams, with characters that XML forbids escaped.
func excerpts(result *farm.Result, secrets redact.Values) (stdout, stderr string, err error) {
	excerpt := func(s farm.Stream) string {
		b, readErr := result.Output.Excerpt(s, maxInJUnit, secrets...)
		err = cmp.Or(err, readErr)
		return safetext.Lines(strings.ReplaceAll(string(b), "\r\n", "\n"))
	}
	stdout = excerpt(farm.Stdout)
	stderr = excerpt(farm.Stderr)
	return stdout, stderr, err
}

// addReruns lists a job's other attempts in the format of Maven Surefire, which CI servers understand.
func (c *testCase) addReruns(result *farm.Result, secrets redact.Values) error {
	var reruns []rerun
	for _, earlier := range result.Retried {
		stdout, stderr, err := excerpts(earlier, secrets)
		if err != nil {
			return err
		}
		message := fmt.Sprintf("on %s: %s", workerOf(earlier), safetext.Line(earlier.Reason))
		reruns = append(reruns, rerun{Message: message, Type: string(earlier.Verdict), Output: text{stdout + stderr}})
	}
	if result.IsFlaky {
		c.Flaky = reruns
	} else {
		c.Reruns = reruns
	}
	return nil
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.3f", d.Seconds()) }

func (j *junit) addCase(c *testCase) error {
	c.Class = j.service
	j.tests++
	if c.Failure != nil {
		j.failures++
	}
	if c.Error != nil {
		j.errors++
	}
	line, err := xml.Marshal(c)
	if err == nil {
		_, err = j.buffer.Write(append(line, '\n'))
	}
	return err
}

// write saves the file. An aborted run gets an extra test case with an error, so that no viewer shows
// it as passed.
func (j *junit) write(began time.Time, runErr error) error {
	var err error
	if runErr != nil {
		unfinished := &junitProblem{Message: safetext.Line(runErr.Error()), Type: "unfinished"}
		err = j.addCase(&testCase{Name: "all jobs have run", Seconds: seconds(0), Error: unfinished})
	}
	if err := errors.Join(err, j.buffer.Flush()); err != nil {
		return fmt.Errorf("--junit: %w", err)
	}
	counts := fmt.Sprintf(`tests="%d" failures="%d" errors="%d" time="%s"`, j.tests, j.failures, j.errors, seconds(time.Since(began)))
	head := fmt.Sprintf("%s<testsuites %s>\n<testsuite name=\"%s\" %s timestamp=\"%s\">\n",
		xml.Header, counts, safetext.XML(j.service), counts, began.UTC().Format("2006-01-02T15:04:05"))
	err = savefile.Write(j.path, 0o666, func(w io.Writer) error {
		if _, err := j.cases.Seek(0, io.SeekStart); err != nil {
			return err
		}
		_, err := io.Copy(w, io.MultiReader(strings.NewReader(head), j.cases, strings.NewReader("</testsuite>\n</testsuites>\n")))
		return err
	})
	if err != nil {
		return fmt.Errorf("--junit: %w", err)
	}
	return nil
}
