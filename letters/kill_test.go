package letters_test

import (
	"bufio"
	"context"
	"database/sql"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var kills = flag.Int("kills", long.Pick(2, 6), "how often TestKilledAtAnyMoment kills each side")

func TestMain(m *testing.M) {
	if hosttest.Play("side", play) {
		return
	}
	long.Overlap()
	hosttest.Main(m, goleak.IgnoreTopFunction("database/sql.(*DB).connectionOpener"))
}

// play runs the "sender" or the "receiver" until it is killed. box is its database, to the ID of
// the receiver, and own and other are the ports of both sides.
func play(args []string) error {
	role, box, to, own, other := args[0], args[1], args[2], args[3], args[4]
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

// TestKilledAtAnyMoment kills the sender and the receiver at random moments. Each letter that
// Post has confirmed must be handled once, and in order.
func TestKilledAtAnyMoment(t *testing.T) {
	long.Only(t)
	dir := t.TempDir()
	paths := [2]string{filepath.Join(dir, "sender.db"), filepath.Join(dir, "receiver.db")}
	id, err := letters.NodeID(paths[1])
	if err != nil {
		t.Fatal(err)
	}
	ports := [2]string{strconv.Itoa(hosttest.FreePort(t)), strconv.Itoa(hosttest.FreePort(t))}
	receiverArgs := []string{"receiver", paths[1], "", ports[1], ports[0]}
	senderArgs := []string{"sender", paths[0], id.String(), ports[0], ports[1]}
	receiver := hosttest.StartRole(t, "side", receiverArgs...)
	var sender *hosttest.Process
	var killer sync.WaitGroup
	defer killer.Wait() // also after a failure
	killer.Go(func() {
		for range *kills {
			<-time.After(time.Duration(rand.IntN(200)) * time.Millisecond)
			receiver.Kill()
			receiver = hosttest.StartRole(t, "side", receiverArgs...)
		}
	})
	confirmed := map[int]bool{}
	n := 0
	for k := range *kills + 1 {
		sender = hosttest.StartRole(t, "side", senderArgs...)
		until := n + 1 + rand.IntN(60)
		last := k == *kills
		for ; n < until; n++ {
			if _, err := fmt.Fprintln(sender.In, n); err != nil {
				t.Fatal(err)
			}
			if !last && n == until-1 {
				break // the sender is killed while it posts this letter
			}
			if !sender.Lines.Scan() || sender.Lines.Text() != strconv.Itoa(n) {
				t.Fatalf("letter %d is not confirmed: %q", n, sender.Lines.Text())
			}
			confirmed[n] = true
		}
		n = until
		if !last {
			sender.Kill()
		}
	}
	killer.Wait()
	zyretest.Wait(t, func() bool {
		got := arrived(t, paths[1])
		return len(got) > 0 && got[len(got)-1] == n-1
	}, "the last letter does not arrive")
	sender.Kill()
	receiver.Kill()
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
