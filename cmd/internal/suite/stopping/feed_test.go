//go:build long

package stopping

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// An item is a unit of work with a unique name, such as item7x, that can be recognized wherever it ends up.
var itemName = regexp.MustCompile(`item\d+x`)

// padding follows the name in a message, so that a batch takes a slow reader several seconds.
var padding = strings.Repeat(" padding", 60)

// A ledger records the items of a cell.
type ledger struct {
	mu           sync.Mutex
	issued       int      // guarded by mu
	acknowledged []string // guarded by mu
}

func (l *ledger) issue(count int) (items []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for range count {
		l.issued++
		items = append(items, fmt.Sprintf("item%dx", l.issued))
	}
	return items
}

func (l *ledger) record(items []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.acknowledged = append(l.acknowledged, items...)
}

func (l *ledger) total() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.acknowledged)
}

// missingFrom counts the acknowledged items that text does not name.
func (l *ledger) missingFrom(text string) (missing int) {
	found := map[string]bool{}
	for _, item := range itemName.FindAllString(text, -1) {
		found[item] = true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, item := range l.acknowledged {
		if !found[item] {
			missing++
		}
	}
	return missing
}

// A feeder gives a daemon work. It has a method, a script or a greeting.
type feeder struct {
	method string // a method of zyre pipe, which is requested once for each item
	params string // its parameters other than text, in JSON; ITEM stands for the item's name
	flush  bool   // the results count only if a flush then succeeds

	script string // reads a line for each item, and succeeds if all were acknowledged

	greeting string // what the daemon must send first on a connection to its port

	batch       int  // the number of items that keeps the daemon busy
	isPaced     bool // a batch takes far longer to send than a daemon needs to stop accepting
	unconfirmed bool // success does not mean that the daemon has received the item
}

// withBatch returns a copy of f for a daemon that is slower.
func (f feeder) withBatch(size int) *feeder {
	f.batch = size
	return &f
}

// send sends new items, and returns those for which the sender was told of success.
func (c *cell) send(ctx context.Context, count int) []string {
	f, items := c.row.feed, c.issue(count)
	if f.method != "" {
		return c.client.request(ctx, f, items)
	}
	var err error
	if f.greeting != "" {
		err = c.readGreeting(ctx, f.greeting)
	} else {
		_, err = c.run(ctx, f.script, strings.Join(items, padding+"\n")+padding+"\n")
	}
	if err != nil {
		return nil
	}
	return items
}

func (c *cell) readGreeting(ctx context.Context, want string) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", fmt.Sprint("127.0.0.1:", c.serverPort))
	if err != nil {
		return err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	line, err := bufio.NewReader(conn).ReadString('\n')
	if err == nil && !strings.HasPrefix(line, want) {
		err = fmt.Errorf("unexpected greeting %q", line)
	}
	return err
}

// A load is work that is being sent in the background.
type load struct {
	cancel context.CancelFunc
	done   chan struct{}
}

// startLoad sends one batch or, if isEndless, one small batch after another.
func (c *cell) startLoad(isEndless bool) load {
	ctx, cancel := context.WithCancel(context.Background())
	l := load{cancel, make(chan struct{})}
	size := c.row.feed.batch
	if isEndless {
		size = min(size, 10)
	}
	go func() {
		defer close(l.done)
		for ctx.Err() == nil {
			c.record(c.send(ctx, size))
			if !isEndless {
				return
			}
			<-time.After(2 * time.Millisecond) // leaves CPU time for the other cells
		}
	}()
	c.t.Cleanup(l.end)
	return l
}

// end gives the last acknowledgments time to arrive, and then stops sending.
func (l load) end() {
	closesWithin(l.done, 300*time.Millisecond)
	l.cancel()
	<-l.done
}

// A client is a zyre pipe that sends items.
type client struct {
	requests  io.Writer
	responses chan response
}

type response struct {
	ID     string
	Result *struct {
		Members *int
		State   string
	}
}

func (r response) isSuccess(f *feeder) bool {
	if r.Result == nil {
		return false
	}
	reachedNobody := f.method == "shout" && r.Result.Members != nil && *r.Result.Members == 0
	return !reachedNobody && r.Result.State != "waiting"
}

// startClient starts the client if the row needs one.
func (c *cell) startClient() {
	if c.client != nil || c.row.feed.method == "" {
		return
	}
	cmd := c.command(context.Background(), "exec zyre pipe --name client --report=false")
	requests, err := cmd.StdinPipe()
	check.NoError(c.t, err)
	r, w, err := os.Pipe()
	check.NoError(c.t, err)
	defer w.Close()
	cmd.Stdout = w
	c.client = &client{requests, make(chan response)}
	c.t.Cleanup(func() {
		for range c.client.responses {
		}
	})
	go func() {
		defer close(c.client.responses)
		defer r.Close()
		for lines := bufio.NewScanner(r); lines.Scan(); {
			var answer response
			if json.Unmarshal(lines.Bytes(), &answer) == nil && answer.ID != "" {
				c.client.responses <- answer
			}
		}
	}()
	c.startPeer(cmd)
	c.t.Cleanup(func() { cmd.Process.Kill() }) // It would wait for the peer that the cell has stopped.
}

// request sends items, and returns those that have succeeded by the time that ctx is done.
func (p *client) request(ctx context.Context, f *feeder, items []string) (succeeded []string) {
	const format = `{"jsonrpc":"2.0","id":%q,"method":%q,"params":{%s}}` + "\n"
	var lines strings.Builder
	isPending := map[string]bool{}
	for _, item := range items {
		isPending[item] = true
		params := fmt.Sprintf(`"text":%q,%s`, item+padding, strings.ReplaceAll(f.params, "ITEM", item))
		fmt.Fprintf(&lines, format, item, f.method, params)
	}
	flushID, isFlushed := "flush "+items[0], !f.flush
	if f.flush {
		isPending[flushID] = true
		fmt.Fprintf(&lines, format, flushID, "flush", "")
	}
	go io.WriteString(p.requests, lines.String()) // returns at the latest when the client exits
	for len(isPending) > 0 && ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case r, ok := <-p.responses:
			switch {
			case !ok:
				clear(isPending)
			case r.ID == flushID:
				isFlushed = r.isSuccess(f)
			case isPending[r.ID] && r.isSuccess(f):
				succeeded = append(succeeded, r.ID)
			}
			delete(isPending, r.ID)
		}
	}
	if !isFlushed {
		return nil
	}
	return succeeded
}

// A destination is where a daemon's items end up. The zero value means that they leave no trace.
type destination struct {
	stdout bool
	path   string // a file that contains the items, or a directory of files that are named after them
	script string // prints the items, once the daemon has exited
}

// isVisible reports whether items can be seen while the daemon runs.
func (d destination) isVisible() bool { return d.stdout || d.path != "" }

// delivered returns a text that names the items that have reached their destination.
func (c *cell) delivered(in *instance) string {
	switch to := c.row.kept; {
	case to.stdout:
		return in.stdout.text()
	case to.script != "":
		out, _ := c.run(c.t.Context(), to.script, "")
		return out
	}
	if entries, err := os.ReadDir(c.path(c.row.kept.path)); err == nil {
		return fmt.Sprint(entries)
	}
	text, _ := os.ReadFile(c.path(c.row.kept.path))
	return string(text)
}
