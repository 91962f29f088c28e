package diagnosis

import (
	"os"
	"strings"
	"testing"
)

func TestCodesAreDocumented(t *testing.T) {
	doc, err := os.ReadFile("../../../docs/reference/findings.md")
	if err != nil {
		t.Fatal(err)
	}
	tested := map[string]bool{}
	for _, tt := range allFindings() {
		if tested[tt.code] = true; tt.code != "" && !strings.Contains(string(doc), "| `"+tt.code+"` | ") {
			t.Errorf("docs/reference/findings.md does not say what %s means", tt.code)
		}
	}
	for line := range strings.Lines(string(doc)) {
		code, _, ok := strings.Cut(strings.TrimPrefix(line, "| `"), "` | ")
		severity := strings.Contains(line, "| problem |") || strings.Contains(line, "| warning |") || strings.Contains(line, "| remark |")
		if ok && severity && !tested[code] && !strings.Contains(line, "(doctor only)") {
			t.Errorf("docs/reference/findings.md has %s, which is never found", code)
		}
	}
}
