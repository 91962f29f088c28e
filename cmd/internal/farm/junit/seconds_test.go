package junit

import "testing"

// The files of one job may come from runners with different locales.
func TestEachFileHasItsOwnDecimalSeparator(t *testing.T) {
	r, err := read(t, nil,
		`<testsuite time="1,234"><testcase time="0.5"/></testsuite>`,
		`<testsuite time="1,234"><testcase time="0,5"/></testsuite>`)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"1234", "1.234"} {
		if got := r.Suites[i].Seconds; got != want {
			t.Errorf("file %d: got %s seconds, want %s", i, got, want)
		}
	}
}
