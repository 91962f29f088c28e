package pipe

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// pathParam returns a parameter whose value is the path of a new temporary file.
func pathParam(t *testing.T, name string) string {
	return fmt.Sprintf("%q:%q", name, filepath.Join(t.TempDir(), name))
}

// answer waits for a request that contains parts, responds with outcome, and returns the request.
func (p *client) answer(outcome string, parts ...string) string {
	p.t.Helper()
	line := p.want(parts...)
	var request message
	if err := json.Unmarshal([]byte(line), &request); err != nil {
		p.t.Fatal(err)
	}
	p.send(`"id":%s,%s`, request.ID, outcome)
	return line
}

// wantNone fails if a line with text has arrived that want has not returned.
func (p *client) wantNone(text string) {
	p.t.Helper()
	time.Sleep(time.Second)
	p.ask("leave", `"group":"none"`, `"result":{}`)
	if all := strings.Join(p.skipped, ""); strings.Contains(all, text) {
		p.t.Errorf("unexpected %s in %s", text, all)
	}
}

func (p *client) wantWarning(text string) {
	p.t.Helper()
	if got := p.stderr.String(); !strings.Contains(got, text) {
		p.t.Errorf("standard error has %q, want %q", got, text)
	}
}

func TestTopics(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		ann.send(`"method":"publish","params":{"topic":"a/b","text":"early"}`) // It waits for discovery.
		for _, filter := range []string{"a/#", "a/+", "a/+", "c"} {
			bob.ask("subscribe", fmt.Sprintf(`"filter":%q`, filter), `"result":{}`)
		}
		bob.want(`"method":"message"`, `"type":"MESSAGE","topic":"a/b"`, `"name":"ann","text":"early"`)
		bob.ask("unsubscribe", `"filter":"a/#"`, `"result":{}`)
		ann.ask("publish", `"topic":"a/b","body64":"AP8="`, `"result":{}`)
		bob.want(`{"jsonrpc":"2.0","method":"message","params":{"type":"MESSAGE"`, `"body64":"AP8="}}`+"\n")
		bob.ask("unsubscribe", `"filter":"a/+"`, `"result":{}`)
		bob.ask("unsubscribe", `"filter":"other"`, `"result":{}`)
		bob.wantNone(`"message"`)
		ann.ask("publish", `"topic":"a/b","wait":1`, `"code":-32001`)
		ann.ask("publish", `"topic":"a/b"`, `"result":{}`)
		bob.ask("subscribe", `"filter":"a/+"`, `"result":{}`)
		ann.ask("publish", `"topic":"a/c","wait":5`, `"result":{}`)
		bob.want(`"topic":"a/c"`)
		bob.wantNone(`"message"`)
		if err := ann.finish(); err != nil {
			t.Error(err)
		}
	})
}

func TestInvalidDeviceRequests(t *testing.T) {
	simulate(t, func(_ *testing.T, ann, _ *client) {
		for _, c := range [][3]string{
			{"publish", `"topic":"a/#"`, "#"},
			{"subscribe", `"filter":"#/a"`, "#"},
			{"unsubscribe", `"filter":"#/a"`, "#"},
			{"post", `"text":"a"`, "peer is missing"},
			{"post", `"peer":"a","to":"b"`, "only one"},
			{"post", `"peer":"@a","service":"b"`, "different services"},
			{"post", `"service":"inbox"`, "would match any node"},
			{"post", `"peer":"a","service":"a.b"`, "a.b"},
			{"post", `"peer":"a","body64":"?"`, "base64"},
			{"inbox", `"service":"a.b"`, "a.b"},
			{"inbox", `"tries":-1`, "tries -1"},
			{"receive", `"dir":"a","command":["a"],"confirm":true`, "cannot be used together"},
			{"call", `"service":"a","to":""`, "to: expected a string that is not empty"},
			{"post", `"service":"a","peer":""`, "peer: expected a string that is not empty"},
			{"post", `"service":"a","peer":1`, "peer: expected a string"},
			{"receive", `"dir":"a","from":[]`, "from is empty"},
			{"receive", `"dir":"a","command":[]`, "command is empty"},
			{"receive", `"dir":"a","command":"a"`, "an array"},
			{"receive", `"dir":"a","command":["no-such-program"]`, "no-such-program"},
			{"receive", `"dir":"a","drain":1`, "needs a command"},
			{"receive", `"dir":"a","max_file":0`, "greater than 0"},
			{"receive", `"dir":"a","max_inbox":"0M"`, "greater than 0"},
			{"receive", `"dir":"a","reserve":"much"`, "not a size"},
		} {
			ann.send(`"id":1,"method":%q,"params":{%s}`, c[0], c[1])
			ann.want(`"id":1,"error":{"code":-32602`, c[2])
		}
		ann.send(`"id":2,"method":"peers","params":[ ]`)
		ann.want(`"id":2,"result":{"peers":[`)
		ann.send(`"id":3,"method":"join","params":[]`)
		ann.want(`"id":3`, "group is missing")
	})
}

func TestALetterIsAcknowledgedOnlyAfterTheResponse(t *testing.T) {
	annBox, bobBox := pathParam(t, "box"), pathParam(t, "box")
	simulate(t, func(t *testing.T, ann, bob *client) {
		bob.ask("inbox", bobBox+`,"tries":2`, `"result":{}`)
		bob.wantWarning("gets a new ID")
		bob.ask("post", annBox+`,"peer":"ann"`, "only one box")
		ann.ask("post", bobBox+`,"peer":"bob"`, "--box FILE")
		ann.ask("post", annBox+`,"peer":"eve"`, `"code":-32001`)

		ann.ask("post", `"peer":"bob","text":"slow","wait":5`, `"state":"waiting"}`)
		ann.send(`"id":1,"method":"post","params":{"to":"bob","text":"next","wait":50}`)
		ann.askFor(0, "post", `"peer":"bob","text":"old","expires":0.5`, `"state":"waiting"`)
		bob.wantNone(`"next"`)
		first := bob.answer(`"error":{"code":500,"message":"later"}`, `"method":"letter"`, `"service":"inbox"`, `"text":"slow"`, `"name":"ann"`)
		_, params, _ := strings.Cut(first, `"params"`)
		bob.answer(`"result":null`, params)
		bob.answer(`"result":{"text":"thanks"}`, `"text":"next"`)
		ann.want(`"id":1`, `"state":"done","text":"thanks"`)

		ann.send(`"id":2,"method":"post","params":{"peer":"bob","text":"bad","wait":50}`)
		bob.answer(`"error":{"code":499,"message":"no"}`, `"text":"bad"`)
		ann.want(`"id":2,"error":{"code":499,"message":"no"`)
		ann.send(`"id":3,"method":"post","params":{"peer":"bob","text":"hard","wait":50}`)
		for range 2 {
			bob.answer(`"error":{"code":500,"message":"broken"}`, `"text":"hard"`)
		}
		ann.want(`"id":3,"error":{"code":422`, "after attempt 2 failed: broken")
		bob.wantNone(`"old"`)

		// The box remembers the name of a node that has left.
		if err := bob.finish(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		ann.ask("post", `"peer":"bob"`, `"state":"waiting"`)
	})
}

func TestLettersWaitForAnOfflineGateway(t *testing.T) {
	sensorBox, gatewayBox := pathParam(t, "box"), pathParam(t, "box")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		sensor := startClient(t, lan, "s1", zyre.Config{})
		defer sensor.end()
		gateway := startClient(t, lan, "gw", zyre.Config{})
		defer gateway.end()
		gateway.ask("inbox", gatewayBox+`,"service":"history","tries":1`, `"result":{}`)
		sensor.ask("post", sensorBox+`,"service":"history","text":"0"`, `"state":"waiting"`)
		gateway.want(`"method":"letter"`) // It exits without a response.
		if err := gateway.finish(); err != nil {
			t.Fatal(err)
		}
		for i := range 3 {
			sensor.ask("post", fmt.Sprintf(`"peer":"@history","text":"%d"`, i+1), `"state":"waiting"`)
		}
		if err := sensor.finish(); err != nil {
			t.Fatal(err)
		}
		sensor.wantWarning("letters are still waiting")

		sensor = startClient(t, lan, "s1-again", zyre.Config{})
		defer sensor.end()
		gateway = startClient(t, lan, "gw-again", zyre.Config{})
		defer gateway.end()
		gateway.ask("inbox", gatewayBox+`,"service":"history"`, `"result":{}`)
		sensor.ask("post", sensorBox+`,"service":"history","text":"4"`, `"state":"waiting"`)
		for i := range 5 {
			if line := gateway.answer(`"result":{}`, `"method":"letter"`); !strings.Contains(line, fmt.Sprintf(`"text":"%d"`, i)) {
				t.Errorf("letter %d is %s", i, line)
			}
		}
		for range 4 {
			sensor.send(`"method":"post","params":{"service":"history"}`)
		}
		sensor.in.Close() // The session continues while its letters make progress.
		for range 4 {
			time.Sleep(2 * time.Second)
			gateway.answer(`"result":{}`, `"method":"letter"`)
		}
		if err := sensor.finish(); err != nil || sensor.stderr.String() != "" {
			t.Errorf("error %v, warnings %q", err, sensor.stderr)
		}
	})
}

func TestADeviceStartsWhenNewerRulesAllowIt(t *testing.T) {
	roster := meshtest.NewRoster(t, "gw call *", "gw gateway", "s1")
	gatewayBox, sensorBox := pathParam(t, "box"), pathParam(t, "box")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		sensor := startClient(t, lan, "s1", roster.Config("s1"))
		defer sensor.end()
		for range 2 {
			sensor.ask("serve", `"service":"led"`, `"code":403`)
		}
		sensor.ask("serve", `"service":"never"`, "when newer rules allow it")
		sensor.ask("inbox", sensorBox, `"code":403`)
		sensor.ask("subscribe", `"filter":"#"`, `"result":{}`)
		gateway := startClient(t, lan, "gw", roster.Config("gw"))
		defer gateway.end()
		gateway.ask("publish", `"topic":"a","wait":60`, `"code":403`)
		gateway.ask("post", gatewayBox+`,"peer":"s1"`, `"state":"waiting"`)

		roster.SetRules("gw * *\ns1 serve led, inbox")
		sensor.answer(`"result":{}`, `"method":"letter"`, `"peer_key":"`, `"member":"gw","roles":["gateway"]`)
		time.Sleep(10 * time.Second)
		gateway.send(`"method":"call","params":{"service":"led"}`)
		sensor.answer(`"result":{}`, `"method":"call"`)
		gateway.ask("publish", `"topic":"a","wait":5`, `"result":{}`)
		sensor.want(`"method":"message"`, `"member":"gw"`)
		sensor.ask("serve", `"service":"led"`, `"result":{}`)
		sensor.wantWarning("now allow serving led")
		gateway.ask("call", `"service":"never"`, `"code":-32001`)
	})
}

func TestAMissingKeyIsNullOnlyIfAMemberMayProvideIt(t *testing.T) {
	roster := meshtest.NewRoster(t, "gw keep m\ns2 write m/s2", "gw", "s1", "s2")
	path := filepath.Join(t.TempDir(), "file")
	file := fmt.Sprintf(`"file":%q`, path)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		s1 := startClient(t, lan, "s1", roster.Config("s1"))
		defer s1.end()
		s2 := startClient(t, lan, "s2", roster.Config("s2"))
		defer s2.end()
		s2.ask("map.watch", `"map":"m"`, `"result":{}`)
		s2.wantWarning(`no member with "keep"`)
		s2.ask("map.keep", `"map":"m",`+file, "already open")
		s1.ask("map.get", `"map":"m","key":"limit"`, `"code":-32001,"message":"no node that has this map is allowed to provide key`)
		s1.ask("map.get", `"map":"m","key":"s2"`, `"result":null`)

		gateway := startClient(t, lan, "gw", roster.Config("gw"))
		defer gateway.end()
		gateway.ask("map.keep", `"map":"m","flush":300,`+file, `"result":{}`)
		s1.ask("map.get", `"map":"m","key":"limit"`, `"result":null`)
		s2.ask("map.set", `"map":"m","key":"s2","text":"batched"`, `"members":1`) // s1 may not pass it on
		time.Sleep(time.Minute)
		if saved, err := os.ReadFile(path); err != nil || strings.Contains(string(saved), "batched") {
			t.Errorf("the entry was not held back: %q, %v", saved, err)
		}
		gateway.ask("map.set", `"map":"m","key":"limit","text":"80"`, `"members":0`)
		for _, c := range []*client{gateway, s1, s2} {
			if err := c.finish(); err != nil {
				t.Fatal(err)
			}
		}
		gateway = startClient(t, lan, "gw-again", roster.Config("gw"))
		defer gateway.end()
		gateway.ask("map.keep", `"map":"m",`+file, `"result":{}`)
		gateway.ask("map.get", `"map":"m","key":"limit"`, `"text":"80"`)
	})
}

func TestTwelveDevicesAndAGatewayAreThirteenPeers(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gateway := startClient(t, lan, "gw", zyre.Config{})
		defer gateway.end()
		gateway.ask("map.keep", `"map":"settings",`+pathParam(t, "file"), `"result":{}`)
		gateway.ask("inbox", `"service":"history",`+pathParam(t, "box"), `"result":{}`)
		devices := long.Pick(3, 12)
		for i := range devices {
			device := startClient(t, lan, fmt.Sprint("s", i), zyre.Config{})
			defer device.end()
			device.ask("map.watch", `"map":"settings"`, `"result":{}`)
			device.ask("serve", `"service":"led"`, `"result":{}`)
			device.ask("subscribe", `"filter":"#"`, `"result":{}`)
			device.ask("inbox", pathParam(t, "box"), `"result":{}`)
			device.ask("receive", `"confirm":true,"reserve":0,`+pathParam(t, "dir"), `"result":{}`)
			device.ask("post", `"service":"history"`, `"state":"waiting"`)
			gateway.answer(`"result":{}`, `"method":"letter"`, fmt.Sprintf(`"name":"s%d"`, i))
		}
		observer := startClient(t, lan, "observer", zyre.Config{})
		defer observer.end()
		time.Sleep(5 * time.Second)
		if peers := observer.node.Peers(); len(peers) != devices+1 {
			t.Errorf("%d peers", len(peers))
		}
	})
}
