package sqlitefile

import (
	"fmt"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"testing"
)

func TestTempStore(t *testing.T) {
	dir := t.TempDir()
	for temp, want := range map[string]string{dir: "temp_store(DEFAULT)", filepath.Join(dir, "none"): "temp_store(MEMORY)"} {
		t.Setenv("TMPDIR", temp)
		t.Setenv("TMP", temp) // for Windows
		if got := tempStore(); got != want {
			t.Errorf("%s: %s, want %s", temp, got, want)
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

func TestSourceIsAnAbsoluteEscapedURL(t *testing.T) {
	const name = "a b?c#d%e.db"
	u, err := url.Parse(Source(name, "ro", "query_only(1)", "busy_timeout(5)"))
	if err != nil {
		t.Fatal(err)
	}
	abs, _ := filepath.Abs(name)
	if want := path.Join("/", filepath.ToSlash(abs)); u.Scheme != "file" || u.Host != "" || u.Path != want {
		t.Errorf("got %s, want the path %s", u, want)
	}
	want := url.Values{"mode": {"ro"}, "_pragma": {tempStore(), "query_only(1)", "busy_timeout(5)"}}
	if !reflect.DeepEqual(u.Query(), want) {
		t.Errorf("the query is %v", u.Query())
	}
}

type codeError int

func (e codeError) Error() string { return "sqlite" }
func (e codeError) Code() int     { return int(e) }

func TestCodeIsThePrimaryResultCode(t *testing.T) {
	for err, want := range map[error]int{
		nil:            0,
		os.ErrNotExist: 0,
		codeError(5):   Busy,
		fmt.Errorf("wrapped: %w", codeError(18<<8|10)): IOFailure,
	} {
		if got := Code(err); got != want {
			t.Errorf("Code(%v) is %d, want %d", err, got, want)
		}
	}
}
