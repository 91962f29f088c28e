package filestore

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// crashDir is the environment variable with the directory for a copy of the test program.
const crashDir = "DIRSTORE_CRASH_DIR"

// The delivered files: one that is large enough for a progress file, and many small ones.
const (
	crashSize  = 8 << 20
	crashChunk = 50_000
	crashFiles = 40
)

func crashData() []byte {
	data := make([]byte, crashSize)
	rng := rand.New(rand.NewPCG(1, 2))
	for i := 0; i < len(data); i += 8 {
		for k, v := 0, rng.Uint64(); k < 8; k++ {
			data[i+k] = byte(v >> (8 * k))
		}
	}
	return data
}

// TestCrashVictim runs in the process that TestKilledAtAnyTime kills. It prints how many
// bytes have arrived.
func TestCrashVictim(t *testing.T) {
	dir := os.Getenv(crashDir)
	if dir == "" {
		t.Skip("only for TestKilledAtAnyTime")
	}
	// The parent confirms every line, but this process may be two lines ahead. So it is
	// killed while it works.
	heard := bufio.NewReader(os.Stdin)
	said := 0
	say := func(line ...any) {
		if said++; said > 2 {
			if _, err := heard.ReadByte(); err != nil {
				t.Fatal(err)
			}
		}
		fmt.Println(line...)
	}
	s := open(t, scanOnceConfig(dir))
	st, err := s.Snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	data := crashData()
	for i := len(st.Entries); i < crashFiles; i++ {
		if err := deliver(t, s, fmt.Sprintf("small/%03d", i), data[i*100:i*300]); err != nil {
			t.Fatal(err)
		}
		say("small")
	}
	want := announced("big", data)
	p, err := s.Create(t.Context(), want)
	if err != nil {
		t.Fatal(err)
	}
	from := int64(0)
	if have := p.Have(); len(have) > 0 {
		from = have[0].End
	}
	say("from", from)
	for ; from < crashSize; from += crashChunk {
		end := min(from+crashChunk, crashSize)
		if _, err := p.WriteAt(data[from:end], from); err != nil {
			t.Fatal(err)
		}
		say("to", end)
	}
	if _, err := p.Commit(t.Context(), want); err != nil {
		t.Fatal(err)
	}
	say("committed")
}

func TestKilledAtAnyTime(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	seed := rand.Uint64()
	rng := rand.New(rand.NewPCG(seed, 3))
	reached, lost, runs := int64(0), int64(0), 0
	for done := false; !done && runs < 100; runs++ {
		lines := 1 + rng.IntN(80)
		from, to, committed := victim(t, dir, lines)
		if from >= 0 {
			if from > reached+crashChunk || from < reached {
				t.Fatalf("seed %d: continues at %d, and had %d", seed, from, reached)
			}
			lost += max(reached-from, 0)
			reached = max(to, from)
		}
		done = committed
		whole(t, dir, seed)
	}
	if reached != crashSize || runs < 3 {
		t.Errorf("seed %d: %d bytes in %d runs", seed, reached, runs)
	}
	t.Logf("seed %d: killed %d times, %.2f %% lost at a time", seed, runs-1, float64(lost)/float64(runs-1)/crashSize*100)
	s := open(t, quick(dir))
	count(t, s, crashFiles+1)
	becomes(t, s, "big", string(crashData()))
	if left := own(t, dir); len(left) > 0 {
		t.Errorf("left: %q", left)
	}
}

// victim runs a process that delivers files, and kills it after that number of lines. from and
// to are the offsets at which the big file resumed and stopped, or -1 if it did not begin.
func victim(t *testing.T, dir string, lines int) (from, to int64, committed bool) {
	ctx, kill := context.WithCancel(t.Context())
	defer kill()
	cmd := exec.CommandContext(ctx, os.Args[0], "-test.run=^TestCrashVictim$")
	cmd.Env = append(os.Environ(), crashDir+"="+dir)
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	hear, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	from, to = -1, -1
	var failed []string
	scan := bufio.NewScanner(out)
	for n := 0; scan.Scan(); n++ {
		word, number, _ := strings.Cut(scan.Text(), " ")
		at, _ := strconv.ParseInt(number, 10, 64)
		switch word {
		case "from":
			from = at
		case "to":
			to = at
		case "committed":
			committed = true
		case "small", "PASS", "ok":
		default:
			failed = append(failed, scan.Text())
		}
		if n == lines && !committed {
			kill()
		}
		_, _ = hear.Write([]byte("\n")) // the process may have ended
	}
	_, _ = io.Copy(io.Discard, out)
	if err := cmd.Wait(); len(failed) > 0 && ctx.Err() == nil {
		t.Fatalf("%v: %q", err, failed)
	}
	return from, to, committed
}

// whole fails the test if there is an incomplete file under its final name.
func whole(t *testing.T, dir string, seed uint64) {
	t.Helper()
	data := crashData()
	if big, err := os.ReadFile(filepath.Join(dir, "big")); err == nil && !bytes.Equal(big, data) {
		t.Fatalf("seed %d: the big file has %d bytes", seed, len(big))
	}
	files, err := filepath.Glob(filepath.Join(dir, "small", "*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		i, err := strconv.Atoi(filepath.Base(file))
		if err != nil {
			t.Fatalf("seed %d: there is %s", seed, file)
		}
		if got, err := os.ReadFile(file); err != nil || !bytes.Equal(got, data[i*100:i*300]) {
			t.Fatalf("seed %d: %s has %d bytes, %v", seed, file, len(got), err)
		}
	}
}
