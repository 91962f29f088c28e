package farm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func open(t *testing.T, path string, resume bool, patterns ...string) *returnDir {
	d, err := openReturnDir(path, patterns, resume)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { d.Close() })
	return d
}

func wantFiles(t *testing.T, dir, want string) {
	t.Helper()
	var names []string
	tree.Walk(t.Context(), dir, func(name string, d fs.DirEntry) error {
		if d.Type().IsRegular() && d.Name() != tree.ResultsIndexFile {
			names = append(names, name)
		}
		return nil
	})
	if got := strings.Join(names, " "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func download(d *returnDir, job int, chunks ...string) error {
	files := d.Download(job)
	for _, chunk := range chunks {
		files.Add(chunk[0], []byte(chunk[1:]))
	}
	_, err := files.Finish()
	return err
}

func TestOnlyTheJobsOwnFilesAreReturned(t *testing.T) {
	from := t.TempDir()
	to := t.TempDir()
	write := func(name, text string) { hosttest.WriteFile(t, filepath.Join(from, name), text) }
	write("out/source", "1")
	write("out/edited", "1")
	c, _ := watchReturned(t.Context(), from, tree.Patterns{"out"}, nil)
	long := strings.Repeat("0123456789", chunkBytes/4)
	for name, text := range map[string]string{"out/edited": "2", "out/empty": "", "out/huge": "", "out/sub/long": long, "other": ""} {
		write(name, text)
	}
	os.Truncate(filepath.Join(from, "out/huge"), maxBytes)
	hasLink := os.Symlink("../other", filepath.Join(from, "out/link")) == nil

	var chunks []string
	var notes strings.Builder
	err := c.Send(t.Context(), func(chunk []byte) error {
		chunks = append(chunks, string(chunk))
		return nil
	}, &notes)
	if !strings.Contains(fmt.Sprint(err), `"out/huge" exceeds`) || strings.Contains(notes.String(), "out/link") != hasLink {
		t.Errorf("%v; notes: %s", err, &notes)
	}
	if err := download(open(t, to, false, "out"), 7, chunks...); err != nil {
		t.Error(err)
	}
	wantFiles(t, to, "7/out/edited 7/out/empty 7/out/sub/long")
	wantFiles(t, from, "other out/edited out/source")
	hosttest.AwaitFile(t, filepath.Join(to, "7/out/sub/long"), long)
}

func TestBadChunksLeaveNoFiles(t *testing.T) {
	top := t.TempDir()
	d := open(t, filepath.Join(top, "results"), false, "**/x")
	for _, chunks := range []string{
		"f\x00../x", "f\x00../../x", "f\x00/x", "f\x00a/../../2/x", "f\x00unrequested", "f", "d", "dx",
		"f\x01x|dab", "f\x02x|da", "f\x81\x80\x80\x80\x04x", "f\x00" + strings.Repeat("a/", 33) + "x",
	} {
		if download(d, 1, strings.Split(chunks, "|")...) == nil {
			t.Errorf("%q was accepted", chunks)
		}
	}
	if os.Symlink(top, filepath.Join(top, "results/2")) == nil && download(d, 2, "f\x00x") == nil {
		t.Error("a link out of the directory was followed")
	}
	wantFiles(t, top, "")
}

func TestARunRemovesOnlyEarlierResults(t *testing.T) {
	dir := t.TempDir()
	hosttest.WriteFile(t, filepath.Join(dir, "2/mine"), "")
	d := open(t, dir, false, "*")
	download(d, 1, "f\x00first")
	download(d, 2, "f\x00x")
	if _, err := openReturnDir(dir, nil, false); err == nil {
		t.Error("two runs share the directory")
	}
	d.Close()
	d = open(t, dir, true, "*")
	download(d, 1, "f\x00second")
	download(d, 1, "f\x00third")
	wantFiles(t, dir, "1/third 2/mine 2/x retried/1-1/first retried/1-2/second")
	d.Close()
	open(t, dir, false)
	wantFiles(t, dir, "2/mine 2/x")
}

func TestVersion1OfTheIndex(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"1/a", "12/a", "3/a", "retried/1-1/a", "src/a"} {
		hosttest.WriteFile(t, filepath.Join(dir, name), "")
	}
	hosttest.WriteFile(t, filepath.Join(dir, ".zyre-results"), "1\njob 1 ca978112ca1bbdca 1 0 true\nretried\n1\n12\nsrc\n")
	d := open(t, dir, true)
	if !d.HasPassed(1, "a") {
		t.Error("the receipt was not read")
	}
	d.Close()
	open(t, dir, false)
	wantFiles(t, dir, "3/a src/a")
}

func TestKilledRunLeavesNoTruncatedFile(t *testing.T) {
	dir := t.TempDir()
	d := open(t, dir, false, "*")
	files := d.Download(1)
	files.Add(fileMark, []byte("\x02x"))
	files.Add(dataMark, []byte("a"))
	wantFiles(t, dir, incompleteDir+"/1")
	if _, err := openReturnDir(dir, nil, true); err == nil {
		t.Error("two runs share the directory")
	}
	wantFiles(t, dir, incompleteDir+"/1")

	files.file.Close() // as the operating system does for a killed process
	d.index.Close()
	d.root.Close()
	open(t, dir, true)
	wantFiles(t, dir, "")
}

func TestResumeChecksReceipts(t *testing.T) {
	dir := t.TempDir()
	d := open(t, dir, false, "**")
	for job := 1; job <= 3; job++ {
		download(d, job, "f\x00a", "f\x00sub/b")
	}
	for job := 1; job <= 4; job++ { // The fourth job returns nothing.
		if err := d.Record(job, "input", true); err != nil {
			t.Fatal(err)
		}
	}
	d.Record(6, "input", true)
	d.Record(6, "input", false) // It ran again, and failed.
	d.Close()
	os.RemoveAll(filepath.Join(dir, "2"))
	os.Remove(filepath.Join(dir, "3/sub/b"))

	d = open(t, dir, true)
	for job, want := range map[int]bool{1: true, 2: false, 3: false, 4: true, 5: false, 6: false} {
		if d.HasPassed(job, "input") != want {
			t.Errorf("job %d: want %v", job, want)
		}
	}
	if d.HasPassed(1, "other input") {
		t.Error("the files of another job were accepted")
	}
	d.Close()
	open(t, dir, false).Close()
	if open(t, dir, true).HasPassed(4, "input") {
		t.Error("a receipt has survived a new run")
	}
}

func TestReceiptsDoNotCountDirectories(t *testing.T) {
	dir := t.TempDir()
	d := open(t, dir, false, "*")
	download(d, 1, "f\x00a")
	d.Record(1, "input", true)
	d.Close()
	d = open(t, dir, true)
	if !d.HasPassed(1, "input") {
		t.Fatal("the job has no valid receipt")
	}
	os.Remove(filepath.Join(dir, "1/a"))
	os.Mkdir(filepath.Join(dir, "1/a"), 0o777)
	if d.HasPassed(1, "input") {
		t.Error("a directory was accepted in place of a returned file")
	}
}

func TestResumeNoticesATruncatedFile(t *testing.T) {
	dir := t.TempDir()
	d := open(t, dir, false, "*")
	download(d, 1, "f\x02a", "dxy")
	download(d, 2, "f\x02a", "dxy")
	d.Record(1, "input", true)
	d.Record(2, "input", true)
	d.Close()
	os.Truncate(filepath.Join(dir, "2/a"), 1)
	if d = open(t, dir, true); !d.HasPassed(1, "input") || d.HasPassed(2, "input") {
		t.Errorf("intact: %v, truncated: %v", d.HasPassed(1, "input"), d.HasPassed(2, "input"))
	}
}

func TestTheUsersFilesAreNotOverwritten(t *testing.T) {
	dir := t.TempDir()
	hosttest.WriteFile(t, filepath.Join(dir, "1/a"), "mine")
	if err := download(open(t, dir, false, "*"), 1, "f\x02a", "dxy"); !strings.Contains(fmt.Sprint(err), "already exists") {
		t.Errorf("got the error %v", err)
	}
	hosttest.AwaitFile(t, filepath.Join(dir, "1/a"), "mine")
}

func TestAmbiguousPatterns(t *testing.T) {
	for pattern, want := range map[string]bool{"out": true, "a-{job}*": true, "*{slot}.xml": true, "{job}": false, "*-{slot}.*": false} {
		if areAmbiguous(tree.Patterns{pattern}) != want {
			t.Errorf("%s: want %v", pattern, want)
		}
	}
}

func TestTheFilesOfACanceledJobAreRemoved(t *testing.T) {
	dir := t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	c, err := watchReturned(ctx, dir, tree.Patterns{"out"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "out", "report")
	hosttest.WriteFile(t, file, "text")
	cancel()
	if err := c.Send(ctx, func([]byte) error { return ctx.Err() }, io.Discard); !errors.Is(err, context.Canceled) {
		t.Errorf("Send returned %v", err)
	}
	if _, err := os.Stat(file); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the file was not removed: %v", err)
	}
}

// If the two lines were joined, the next run would remove the user's directory 12.
func TestATornLineOfTheIndexDoesNotJoinTheNext(t *testing.T) {
	index := filepath.Join(t.TempDir(), tree.ResultsIndexFile)
	hosttest.WriteFile(t, index, "1")
	d := open(t, filepath.Dir(index), true)
	check.NoError(t, d.create("2"))
	hosttest.AwaitFile(t, index, "1\n2\n")
}
