//go:build long

package testercmd

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd/apptest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

// fingerprint describes the files in dir, with their times and contents.
func fingerprint(t *testing.T, dir string) string {
	t.Helper()
	if _, err := exec.LookPath("find"); err != nil {
		t.Skip(err)
	}
	out, err := exec.Command("find", dir, "-printf", "%p %m %T@\n", "-type", "f", "-exec", "cksum", "{}", "+").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return string(out)
}

func TestTesterAppRepeatsFromTheSameFiles(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	dir := filepath.Join(t.TempDir(), "my run")
	log := writeAppFile(t, filepath.Join(dir, "host-1", "log"), "mine\n", 0o644)
	writeAppFile(t, filepath.Join(dir, "host-1", "app.sh"), "echo run >>"+apptest.Quote(log)+"; echo $(cat log); rm app.sh; exit 3", 0o644)
	code, first, stderr := testerApp(t, "--hosts", "1", "--dir", dir, "--html", filepath.Join(dir, "run.html"), "sh", "app.sh")
	if code != cli.ExitFailure || !strings.Contains(first, "| mine run\n") {
		t.Fatalf("exit code %d, stdout %s, stderr %s", code, first, stderr)
	}
	evidence := fingerprint(t, dir)
	_, line, _ := strings.Cut(first, "To repeat it:\n  ")
	for _, suffix := range []string{".2", ".3"} {
		repeat := exec.CommandContext(clitest.Context(t), "sh", "-c", line)
		repeat.Env = append(os.Environ(), clitest.AsProgram+"=yes")
		out, _ := repeat.CombinedOutput()
		if !strings.Contains(string(out), "| mine run\n") || !strings.Contains(string(out), line) {
			t.Errorf("the repeat differs, or prints another command:\n%s", out)
		}
		clitest.WantFile(t, filepath.Join(dir+suffix, "host-1", "log"), "mine\nrun\n")
	}
	if now := fingerprint(t, dir); now != evidence {
		t.Errorf("the files of the first run were\n%s\nand are now\n%s", evidence, now)
	}
}

func TestASecondTesterInOneDirectoryIsRefused(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	dir := t.TempDir()
	first := apptest.Config{Dir: dir}
	if err := first.ClaimDir(); err != nil {
		t.Fatal(err)
	}
	defer first.ReleaseDir()
	before := fingerprint(t, dir)
	args := []string{"--hosts", "1", "--dir", dir + "/.", "--html", filepath.Join(dir, "run.html"), "false"}
	code, stdout, stderr := testerApp(t, args...)
	if code != cli.ExitFailure || stdout != "" || !strings.Contains(stderr, "--dir: another tester is using") {
		t.Errorf("tester app: exit code %d, stdout %s, stderr %s", code, stdout, stderr)
	}
	if netlab.Able() == nil {
		_, _, stderr = clitest.Execute(t, "", "tester", "cluster", "--quick", "--trace", dir)
		if !strings.Contains(stderr, "--trace: another tester is using") {
			t.Errorf("tester cluster: stderr %s", stderr)
		}
	}
	if now := fingerprint(t, dir); now != before {
		t.Errorf("the files were\n%s\nand are now\n%s", before, now)
	}
	first.ReleaseDir()
	if _, stdout, stderr = testerApp(t, args...); !strings.Contains(stdout, "FAILED programs") {
		t.Errorf("after the first tester has ended: stdout %s, stderr %s", stdout, stderr)
	}
}
