package pipe

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestABurstOfLettersStaysInOrder(t *testing.T) {
	const count = 40
	annBox, bobBox := pathParam(t, "box"), pathParam(t, "box")
	isBad := func(i int) bool { return i%10 == 5 }
	simulate(t, func(t *testing.T, ann, bob *client) {
		bob.ask("inbox", bobBox, `"result":{}`)
		time.Sleep(defaultWait)
		for i := range count {
			to := `"peer":"bob"`
			if isBad(i) {
				to = `"peer":"eve"`
			}
			ann.send(`"id":%d,"method":"post","params":{%s,%s,"text":"%[1]d"}`, i, annBox, to)
		}
		for i := range count {
			want := fmt.Sprintf(`"id":%d,"result"`, i)
			if isBad(i) {
				want = fmt.Sprintf(`"id":%d,"error":{"code":-32001`, i)
			}
			if got := ann.want(`"id":`); !strings.Contains(got, want) {
				t.Fatalf("got %s, want %s", got, want)
			}
		}
		for i := range count {
			if isBad(i) {
				continue
			}
			if got := bob.answer(`"result":{}`, `"method":"letter"`); !strings.Contains(got, fmt.Sprintf(`"text":"%d"`, i)) {
				t.Fatalf("letter %d is %s", i, got)
			}
		}
	})
}

// Each transaction waits 10 s for a locked box, so the time shows how many there were.
func TestLettersShareATransactionAndItsResult(t *testing.T) {
	path := filepath.Join(t.TempDir(), "box")
	simulate(t, func(t *testing.T, ann, _ *client) {
		ann.ask("post", fmt.Sprintf(`"box":%q,"service":"history"`, path), `"state":"waiting"`)
		file := check.Must(boxfile.Open(t.Context(), path, nil))
		defer file.Close()
		defer check.Must(file.Hold(t.Context())).Rollback()
		began := time.Now()
		for i := range 20 {
			ann.send(`"id":%d,"method":"post","params":{"service":"history"}`, i)
		}
		ann.ask("join", `"group":"g"`, `"result":{}`)
		check.Equal(t, "the delay of another request", time.Since(began), 0)
		for i := range 20 {
			ann.want(fmt.Sprintf(`"id":%d,"error"`, i), "the letter was not stored")
		}
		if took := time.Since(began); took > 35*time.Second {
			t.Errorf("the responses took %v", took)
		}
	})
}

func TestTheSessionWaitsForAllLettersThatMakeProgress(t *testing.T) {
	annBox, bobBox := pathParam(t, "box"), pathParam(t, "box")
	simulate(t, func(t *testing.T, ann, bob *client) {
		bob.ask("inbox", bobBox+`,"service":"slow"`, `"result":{}`)
		bob.ask("inbox", `"service":"fast"`, `"result":{}`)
		for range 5 {
			ann.ask("post", annBox+`,"service":"slow"`, `"state":"waiting"`)
		}
		ann.ask("post", `"service":"slow","expires":0.1`, `"state":"waiting"`)
		ann.ask("post", `"service":"fast"`, `"state":"waiting"`)
		bob.answer(`"result":{}`, `"method":"letter"`, `"service":"fast"`)
		ann.in.Close()
		for range 5 {
			time.Sleep(2 * time.Second)
			bob.answer(`"result":{}`, `"method":"letter"`, `"service":"slow"`)
		}
		if err := ann.finish(); err != nil || strings.Contains(ann.stderr.String(), "still waiting") {
			t.Errorf("error %v, warnings %q", err, ann.stderr)
		}
	})
}
