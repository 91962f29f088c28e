package farm

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// Some runners repeat only a part of their tests, or give them other names each time.
func TestAFailureIsMergedEvenIfTheRetryOmitsItsTest(t *testing.T) {
	attempt := func(code int, cases string) *Result {
		path := filepath.Join(t.TempDir(), "r.xml")
		hosttest.WriteFile(t, path, `<testsuite name="s">`+cases+`</testsuite>`)
		return attemptWith(t, code, path)
	}
	result := attempt(0, `<testcase name="stays"/>`)
	result.Retried = []*Result{attempt(1, `<testcase name="stays"/><testcase name="gone"><failure>only here</failure></testcase>`)}
	if merged, _ := mergeResult(t, result); !strings.Contains(merged, "only here") {
		t.Errorf("the first attempt's failure is missing from\n%s", merged)
	}
}
