package chat

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestBrowserCommands(t *testing.T) {
	for _, tt := range []struct{ browsers, system, want string }{
		{"", "linux", `[["xdg-open" "URL"]]`},
		{" ", "darwin", `[["open" "URL"]]`},
		{"", "windows", `[["rundll32" "url.dll,FileProtocolHandler" "URL"]]`},
		{"one --app=%s|two --new", "darwin", `[["one" "--app=URL"] ["two" "--new" "URL"]]`},
	} {
		browsers := strings.ReplaceAll(tt.browsers, "|", string(os.PathListSeparator))
		if got := fmt.Sprintf("%q", browserCommands(browsers, tt.system, "URL")); got != tt.want {
			t.Errorf("BROWSER=%s on %s: got %s, want %s", browsers, tt.system, got, tt.want)
		}
	}
}
