package tester

import (
	"bytes"
	"flag"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// TestKnownSeeds replays the seeds that have found bugs.
func TestKnownSeeds(t *testing.T) {
	long.Only(t)
	text, err := os.ReadFile("testdata/seeds.txt")
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for line := range strings.Lines(string(text)) {
		f := strings.Fields(line)
		if len(f) == 0 || strings.HasPrefix(line, "#") {
			continue
		}
		seed, err := strconv.ParseUint(f[0], 10, 64)
		if err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		n++
		if r := playStrictly(draw(t, seed, optionsOf(t, f[1:])), Watch{}); r.Failure != nil {
			t.Errorf("seed %d: %v\nto replay, without the rule healthy: zyre tester sim --seed %s", seed, r.Failure, strings.Join(f, " "))
		}
	}
	if n == 0 {
		t.Fatal("no seeds")
	}
}

// optionsOf reads the flags of zyre tester sim that influence what a seed draws.
func optionsOf(t *testing.T, args []string) (o Options) {
	t.Helper()
	flags := flag.NewFlagSet("seeds.txt", flag.ContinueOnError)
	flags.StringVar(&o.Profile, "profile", "", "")
	flags.IntVar(&o.Nodes, "nodes", 0, "")
	flags.DurationVar(&o.Span, "duration", 0, "")
	if err := flags.Parse(args); err != nil || flags.NArg() > 0 {
		t.Fatalf("options %q: %v", args, err)
	}
	return o
}

func draw(t *testing.T, seed uint64, o Options) *Scenario {
	t.Helper()
	sc, err := Draw(seed, o)
	if err != nil {
		t.Fatal(err)
	}
	return sc
}

// TestOneSeedIsOneRun checks that a seed gives the same hash here and in another process,
// and that another seed gives another hash.
func TestOneSeedIsOneRun(t *testing.T) {
	t.Parallel()
	hashes := map[[32]byte]uint64{}
	var firstHash [32]byte
	for seed := uint64(100); seed < long.Pick[uint64](101, 108); seed++ {
		first := Play(drawSmall(t, seed, Options{}), Watch{})
		if second := Play(drawSmall(t, seed, Options{}), Watch{}); second.Hash != first.Hash {
			t.Errorf("seed %d gives two hashes", seed)
		}
		if other, known := hashes[first.Hash]; known {
			t.Errorf("seeds %d and %d give one hash", seed, other)
		}
		hashes[first.Hash] = seed
		if seed == 100 {
			firstHash = first.Hash
		}
	}
	if os.Getenv(printHash) != "" {
		return
	}
	cmd := exec.Command(os.Args[0], "-test.run=TestPrintHash", "-test.v")
	cmd.Env = append(os.Environ(), printHash+"=yes")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if want := "hash " + strconv.Quote(string(firstHash[:])); !bytes.Contains(out, []byte(want)) {
		t.Errorf("another process prints\n%s\nwant %s", out, want)
	}
}

// printHash is an environment variable that makes TestPrintHash print a hash.
const printHash = "TESTER_PRINT_HASH"

func TestPrintHash(t *testing.T) {
	if os.Getenv(printHash) == "" {
		t.Skip("this is for TestOneSeedIsOneRun")
	}
	r := Play(drawSmall(t, 100, Options{}), Watch{})
	t.Logf("hash %s", strconv.Quote(string(r.Hash[:])))
}

func TestOptionsAreChecked(t *testing.T) {
	for _, o := range []Options{{Profile: "space"}, {Nodes: 1}, {Nodes: 251}, {Span: time.Millisecond}} {
		if _, err := Draw(1, o); err == nil {
			t.Errorf("%+v is taken", o)
		}
	}
	sc := draw(t, 1, Options{Profile: "phone", Nodes: 30, Span: time.Minute})
	if sc.Profile != "phone" || len(sc.Nodes) != 30 || sc.Span != time.Minute {
		t.Errorf("got %s, %d nodes, %s", sc.Profile, len(sc.Nodes), sc.Span)
	}
}
