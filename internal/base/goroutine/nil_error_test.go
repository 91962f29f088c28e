package goroutine

import (
	"context"
	"io"
	"io/fs"
	"strings"
	"testing"
)

func TestExplainNil(t *testing.T) {
	for _, err := range []error{nil, io.EOF, context.DeadlineExceeded} {
		if got := ExplainNil(err); got != err { //nolint:errorlint // it must not even be wrapped
			t.Errorf("%v became %v", err, got)
		}
	}
	if got := ExplainNil((*fs.PathError)(nil)).Error(); !strings.Contains(got, "nil *fs.PathError") {
		t.Errorf("got %q", got)
	}
}
