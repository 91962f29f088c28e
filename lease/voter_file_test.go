package lease

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/lease/internal/engine"
)

func TestALargeOtherFileIsNotRead(t *testing.T) {
	const size = 64 << 20
	path := filepath.Join(t.TempDir(), "movie")
	if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, size)); err != nil {
		t.Fatal(err)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := openVoterFile(path)
	runtime.ReadMemStats(&after)
	if err == nil || !strings.Contains(err.Error(), "not a voter state file") {
		t.Errorf("opening returns %v", err)
	}
	if used := after.TotalAlloc - before.TotalAlloc; used > size/2 {
		t.Errorf("opening allocates %d bytes", used)
	}
	if files := check.Must(os.ReadDir(filepath.Dir(path))); len(files) != 1 {
		t.Errorf("the folder has %v", files)
	}
}

func TestADamagedFileFailsClosedAtEveryStart(t *testing.T) {
	zeros := strings.Repeat("\x00", 37)
	for text, reason := range map[string]string{"": "it is empty", zeros: "it contains zeros", "7 7 " + zeros: "it contains zeros"} {
		path := filepath.Join(t.TempDir(), "voter")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			_, err := openVoterFile(path)
			if err == nil || !strings.Contains(err.Error(), reason) || !strings.Contains(err.Error(), "To repair it") {
				t.Errorf("%q: %v", text, err)
			}
		}
	}
}

func TestAFileThatIsChangedWhileItsVoterRuns(t *testing.T) {
	kept := engine.Kept{Highest: 7, Epoch: 7, Holder: [16]byte{1}}
	write := func(text string) func(string) error {
		return func(path string) error { return os.WriteFile(path, []byte(text), 0o600) }
	}
	for name, c := range map[string]struct {
		change  func(path string) error
		refusal string // empty if the file is restored
	}{
		"removed":     {os.Remove, ""},
		"emptied":     {write(""), ""},
		"from backup": {write("3 3 " + kept.Holder.String()), ""},
		"other kind":  {write("my notes"), "not a voter state file"},
	} {
		t.Run(name, func(t *testing.T) {
			f := check.Must(openVoterFile(filepath.Join(t.TempDir(), "votes")))
			defer f.close()
			if check.Must(f.save(kept)) {
				t.Error("an unchanged file counts as restored")
			}
			check.Must(f, c.change(f.path))
			restored, err := f.save(kept)
			found, _ := f.read()
			if c.refusal == "" && (err != nil || !restored || found.Kept != kept) {
				t.Errorf("save returns %v, %v, and the file has %v", restored, err, found)
			}
			if c.refusal != "" && (err == nil || !strings.Contains(err.Error(), c.refusal) || found.Kept == kept) {
				t.Errorf("save returns %v, and the file has %v", err, found)
			}
		})
	}
}

func TestAVoterDoesNotWriteTheFileOfAnother(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("an open lock cannot be removed")
	}
	path := filepath.Join(t.TempDir(), "votes")
	first := check.Must(openVoterFile(path))
	defer first.close()
	check.Must(path, os.Remove(path+".lock"))
	second := check.Must(openVoterFile(path))
	if _, err := first.save(engine.Kept{Highest: 1}); err == nil || !strings.Contains(err.Error(), "only one instance of a voter") {
		t.Errorf("save returns %v", err)
	}
	check.Must(path, second.close())
	check.Must(first.save(engine.Kept{Highest: 1}))
}
