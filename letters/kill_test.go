package letters_test

import (
	"bufio"
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/internal/testport"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var kills = flag.Int("kills", 6, "how often TestKilledAtAnyMoment kills each side")

// role makes the test binary run one side of TestKilledAtAnyMoment: "sender" or "receiver".
const role = "ZYRE_TEST_ROLE"

func TestMain(m *testing.M) {
	if r := os.Getenv(role); r != "" {
		if err := play(r, os.Args[1], os.Args[2], os.Args[3], os.Args[4]); err != nil {
			fmt.Fprintln(os.Stderr, r, err)
			os.Exit(1)
		}
		return
	}
	goleak.VerifyTestMain(m, goleak.IgnoreTopFunction("database/sql.(*DB).connectionOpener"))
}

// play runs one side until it is killed. box is its database, to the ID of the receiver, and
// own and other are the ports of both sides.
func play(role, box, to, own, other string) error {
	ctx := context.Background()
	id, err := letters.NodeID(box)
	if err != nil {
		return err
	}
	node, err := zyre.Start(ctx, zyre.Config{ID: id, Interface: "lo", BeaconPort: -1, Listen: own, Peers: []string{"tcp://127.0.0.1:" + other}, Discard: true})
	if err != nil {
		return err
	}
	m, err := service.Attach(node, service.Options{})
	if err != nil {
		return err
	}
	b, err := letters.Open(m, box, letters.Options{})
	if err != nil {
		return err
	}
	if role == "receiver" {
		err := b.Receive("inbox", keep)
		_, _ = io.Copy(io.Discard, os.Stdin) // until the test ends
		return err
	}
	receiver, err := zyre.ParseID(to)
	if err != nil {
		return err
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); { // each line is the body of a letter
		if _, err := b.Post(ctx, letters.Letter{To: receiver, Body: lines.Bytes()}); err != nil {
			return err
		}
		fmt.Println(lines.Text())
	}
	return nil
}

// keep stores a letter in the same transaction as its receipt.
func keep(ctx context.Context, d *letters.Delivery) ([]byte, error) {
	tx, err := d.Begin(ctx)
	if err != nil {
		return nil, err
	}
	_, err = tx.ExecContext(ctx, "CREATE TABLE IF NOT EXISTS got(at INTEGER PRIMARY KEY AUTOINCREMENT, n INTEGER); INSERT INTO got(n) VALUES (?)", string(d.Body))
	return nil, err
}

// side is a process that is killed and restarted.
type side struct {
	t    *testing.T
	role string
	args []string
	cmd  *exec.Cmd
	in   io.WriteCloser
	out  io.Reader
}

func (s *side) start() {
	s.t.Helper()
	s.cmd = exec.Command(os.Args[0], s.args...)
	s.cmd.Env = append(os.Environ(), role+"="+s.role)
	s.cmd.Stderr = os.Stderr
	var err, err2 error
	s.in, err = s.cmd.StdinPipe()
	s.out, err2 = s.cmd.StdoutPipe()
	if err := errors.Join(err, err2); err != nil {
		s.t.Fatal(err)
	}
	if err := s.cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
}

func (s *side) kill() {
	if err := s.cmd.Process.Kill(); err != nil {
		s.t.Error(err)
	}
	_ = s.cmd.Wait() // it was killed
}

// TestKilledAtAnyMoment kills the sender and the receiver at random moments. Each letter that
// Post has confirmed must be handled once, and in order.
func TestKilledAtAnyMoment(t *testing.T) {
	dir := t.TempDir()
	paths := [2]string{filepath.Join(dir, "sender.db"), filepath.Join(dir, "receiver.db")}
	id, err := letters.NodeID(paths[1])
	if err != nil {
		t.Fatal(err)
	}
	ports := [2]string{strconv.Itoa(testport.Free(t)), strconv.Itoa(testport.Free(t))}
	receiver := &side{t: t, role: "receiver", args: []string{paths[1], "", ports[1], ports[0]}}
	sender := &side{t: t, role: "sender", args: []string{paths[0], id.String(), ports[0], ports[1]}}
	receiver.start()
	var killer sync.WaitGroup
	killer.Go(func() {
		for range *kills {
			<-time.After(time.Duration(rand.IntN(200)) * time.Millisecond)
			receiver.kill()
			receiver.start()
		}
	})
	confirmed := map[int]bool{}
	n := 0
	for k := range *kills + 1 {
		sender.start()
		until := n + 1 + rand.IntN(60)
		last := k == *kills
		confirmations := bufio.NewScanner(sender.out)
		for ; n < until; n++ {
			if _, err := fmt.Fprintln(sender.in, n); err != nil {
				t.Fatal(err)
			}
			if !last && n == until-1 {
				break // the sender is killed while it posts this letter
			}
			if !confirmations.Scan() || confirmations.Text() != strconv.Itoa(n) {
				t.Fatalf("letter %d is not confirmed: %q", n, confirmations.Text())
			}
			confirmed[n] = true
		}
		n = until
		if !last {
			sender.kill()
		}
	}
	killer.Wait()
	zyretest.Wait(t, func() bool {
		got := arrived(t, paths[1])
		return len(got) > 0 && got[len(got)-1] == n-1
	}, "the last letter does not arrive")
	sender.kill()
	receiver.kill()
	before := -1
	for _, got := range arrived(t, paths[1]) {
		if got <= before {
			t.Errorf("letter %d is there after %d", got, before)
		}
		before = got
		delete(confirmed, got)
	}
	if len(confirmed) > 0 {
		t.Errorf("lost: %v", confirmed)
	}
	t.Logf("%d letters, each side killed %d times", n, *kills)
}

func arrived(t *testing.T, path string) (all []int) {
	t.Helper()
	db, err := sql.Open("sqlite", "file:"+filepath.ToSlash(path)+"?mode=ro&_pragma=busy_timeout(5000)")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }() // opened only for reading
	rows, err := db.Query("SELECT n FROM got ORDER BY at")
	if err != nil {
		return nil // no letter has arrived yet
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		var n int
		if err := rows.Scan(&n); err != nil {
			t.Fatal(err)
		}
		all = append(all, n)
	}
	return all
}
