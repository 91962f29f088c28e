package farm

import (
	"bufio"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// A junitFile writes the file of --junit. It has one suite with the test cases that stand for whole
// jobs, followed by the suites from the jobs' own reports.
type junitFile struct {
	path, service string
	jobs, suites  section
}

// A section is a part of the file. The totals precede it, so it is buffered in a temporary file.
type section struct {
	junit.Totals
	file   *tree.ScratchFile
	buffer *bufio.Writer
}

var errUnfinished = errors.New("the run is still in progress, or was killed")

// openJUnit overwrites an existing file with an "unfinished" report. Otherwise, if this run is killed,
// CI would show the results of the previous one.
func openJUnit(path, service string) (*junitFile, error) {
	if disk.SaveReplaces(path) {
		j, err := newJUnit(path, service)
		if err != nil {
			return nil, err
		}
		if err := errors.Join(j.write(time.Now(), errUnfinished), j.close()); err != nil {
			return nil, err
		}
	}
	return newJUnit(path, service)
}

func newJUnit(path, service string) (*junitFile, error) {
	if err := disk.CheckSavable(path); err != nil {
		return nil, fmt.Errorf("--junit: %w", err)
	}
	j := &junitFile{path: path, service: service}
	if err := j.jobs.open(); err != nil {
		return nil, err
	}
	if err := j.suites.open(); err != nil {
		return nil, errors.Join(err, j.jobs.file.Close())
	}
	return j, nil
}

func (j *junitFile) close() error { return errors.Join(j.jobs.file.Close(), j.suites.file.Close()) }

func (s *section) open() (err error) {
	s.file, err = tree.NewScratchFile()
	s.buffer = bufio.NewWriter(s.file)
	return err
}

func (s *section) add(element any) error {
	line, err := xml.Marshal(element)
	if err == nil {
		_, err = s.buffer.Write(append(line, '\n'))
	}
	return err
}

// rewind prepares the file for reading.
func (s *section) rewind() error {
	if err := s.buffer.Flush(); err != nil {
		return err
	}
	_, err := s.file.Seek(0, io.SeekStart)
	return err
}

func (j *junitFile) addJob(c *junit.Case) error {
	c.Class = j.service
	j.jobs.Count(c)
	return j.jobs.add(c)
}

func (j *junitFile) addSuite(s *junit.Suite) error {
	j.suites.Add(s.Totals)
	return j.suites.add(s)
}

// write saves the file. A run with an error gets an extra test case, so that no viewer shows it as
// passed.
func (j *junitFile) write(began time.Time, runErr error) error {
	var err error
	if runErr != nil {
		err = j.addJob(caseOfRun(runErr))
	}
	if err := errors.Join(err, j.jobs.rewind(), j.suites.rewind()); err != nil {
		return fmt.Errorf("--junit: %w", err)
	}
	all := j.jobs.Totals
	all.Add(j.suites.Totals)
	took := time.Since(began)
	parts := []io.Reader{strings.NewReader(fmt.Sprintf("%s<testsuites %s>\n", xml.Header, attributes(all, took)))}
	if j.jobs.Tests > 0 || j.suites.Tests == 0 {
		head := fmt.Sprintf("<testsuite name=\"%s\" %s timestamp=\"%s\">\n",
			usertext.XML(j.service), attributes(j.jobs.Totals, took), began.UTC().Format("2006-01-02T15:04:05"))
		parts = append(parts, strings.NewReader(head), j.jobs.file, strings.NewReader("</testsuite>\n"))
	}
	parts = append(parts, j.suites.file, strings.NewReader("</testsuites>\n"))
	err = disk.Save(j.path, 0o666, func(w io.Writer) error {
		_, err := io.Copy(w, io.MultiReader(parts...))
		return err
	})
	if err != nil {
		return fmt.Errorf("--junit: %w", err)
	}
	return nil
}

func caseOfRun(runErr error) *junit.Case {
	name := "all jobs have run"
	problem := junit.Problem{Message: usertext.Line(runErr.Error()), Type: "unfinished"}
	if errors.Is(runErr, ErrTeardown) {
		name = "--teardown"
		problem.Type = string(Failed)
	}
	return &junit.Case{Name: name, Seconds: seconds(0), Errors: []junit.Problem{problem}}
}

func attributes(t junit.Totals, took time.Duration) string {
	text := fmt.Sprintf(`tests="%d" failures="%d" errors="%d"`, t.Tests, t.Failures, t.Errors)
	if t.Skipped > 0 {
		text += fmt.Sprintf(` skipped="%d"`, t.Skipped)
	}
	return fmt.Sprintf(`%s time="%s"`, text, seconds(took))
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.3f", d.Seconds()) }
