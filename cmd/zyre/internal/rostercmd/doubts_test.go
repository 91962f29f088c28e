package rostercmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/access"
)

func TestOnlyImpossiblePortsCauseAWarning(t *testing.T) {
	for _, verb := range []access.Verb{access.Call, access.Serve} {
		for object, want := range map[string]bool{"port:80": false, "port:*": false, "portal": false, "port:80-90": true} {
			if got := doubtAbout(verb, object); (got != "") != want {
				t.Errorf("%s %s: warning %q", verb, object, got)
			}
		}
	}
	if got := doubtAbout(access.Publish, "port:a"); got != "" {
		t.Errorf("the name of a file: warning %q", got)
	}
}
