package pipe

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestMessages(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		ann.want(`"method":"event"`, `"type":"READY"`, `"name":"ann"`)
		bob.ask("join", `"group":"G"`, `"result":{}`)
		ann.ask("shout", `"group":"G","text":"a\u2028b"`, `"result":{"members":1}`)
		bob.want(`"type":"SHOUT"`, `"name":"ann"`, `"group":"G"`, `"frames":["a\u2028b"]`)
		ann.ask("shout", `"group":"G","latest":"k","text":"21"`, `"members":1`)
		bob.want(`"frames":["21"]`)
		ann.ask("whisper", `"peer":"bob","body64":"/wA="`, `"result":{}`)
		bob.want(`"type":"WHISPER"`, `"frames64":["/wA="]`)
		ann.ask("peers", ``, `"name":"bob"`)
		bob.ask("leave", `"group":"G"`, `"result":{}`)
		ann.want(`"type":"LEAVE"`)
		ann.ask("peers", `"group":"G"`, `{"peers":[]}`)
		ann.ask("shout", `"group":"G"`, `"members":0`)
		ann.ask("whisper", `"peer":"cy"`, `"code":-32001`)
	})
}

func TestEndOfInputFlushesAndLeavesCleanly(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		const count = 3 * maxPending
		go func() {
			for i := range count {
				ann.send(`"method":"whisper","params":{"peer":"bob","text":"%d"}`, i)
			}
			ann.in.Close()
			ann.out.Close() // as when the program ends
		}()
		for i := range count {
			if got := bob.want(`"WHISPER"`); !strings.Contains(got, fmt.Sprintf(`["%d"]`, i)) {
				t.Fatalf("message %d is %s", i, got)
			}
		}
		bob.want(`"type":"EXIT"`, `"reason":"goodbye"`)
	})
}

func TestBadLinesGetErrors(t *testing.T) {
	simulate(t, func(t *testing.T, ann, _ *client) {
		const head = `{"jsonrpc":"2.0","id":7,`
		for line, want := range map[string]string{
			`hello`:                      `"id":null,"error":{"code":-32700`,
			"\"\xff\"":                   `"id":null,"error":{"code":-32700,"message":"the line is not UTF-8`,
			`[` + head + `"method":""}]`: `"id":null,"error":{"code":-32600,"message":"expected one object per line`,
			`null`:                       `"id":null,"error":{"code":-32600`,
			`{"id":7,"method":"peers"}`:  `"id":7,"error":{"code":-32600`,
			`{"jsonrpc":"2.0","id":{}}`:  `"id":null,"error":{"code":-32600,"message":"id: expected`,
			head + `"method":5}`:         `"id":7,"error":{"code":-32600,"message":"method: expected a string`,
			head + `"method":"fly"}`:     `"id":7,"error":{"code":-32601`,
			head + `"result":"HI"}`:      `"id":null,"error":{"code":-32600,"message":"the response to 7: expected an object`,
			head + `"result":{}}`:        `"id":null,"error":{"code":-32600,"message":"no request had the id 7`,

			head + `"method":"join","params":["G"]}`: `"code":-32602,"message":"expected an object`,
			head + strings.Repeat(" ", maxLine):      `"id":7,"error":{"code":413`,
		} {
			ann.write(line)
			ann.want(want)
		}
		for _, c := range [][3]string{
			{"join", ``, "group is missing"},
			{"join", `"grop":"G"`, `unknown field \"grop\"; the fields are group`},
			{"join", `"group":"` + strings.Repeat("g", 256) + `"`, "-32602"},
			{"leave", `"group":"@s"`, "reserved for services"},
			{"shout", `"group":"G","text":21`, "text: expected a string"},
			{"shout", `"group":"G","text":"","body64":""`, "not both"},
			{"shout", `"group":"G","body64":"?"`, "expected base64"},
			{"call", `"service":"a b"`, "-32602"},
			{"call", `"service":"a","timeout":"5s"`, "expected a number of seconds"},
			{"serve", `"service":"a","parallel":-1`, "expected 1 to"},
			{"map.get", `"map":"a b","key":"k"`, "expected 1 to 64 letters"},
			{"map.set", `"map":"m","key":"a b"`, "-32602"},
			{"log", `"text":"a","level":"loud"`, "expected error, warning"},
		} {
			ann.ask(c[0], c[1], c[2])
		}
		ann.send(`"method":"join"`)
		ann.ask("peers", ``, `"name":"bob"`)
		if !strings.Contains(ann.stderr.String(), "join: group is missing") {
			t.Errorf("a notification has failed silently: %q", ann.stderr)
		}
	})
}

func TestCalls(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		bob.send(`"method":"serve","params":{"service":"upper"}`)
		for i, c := range [][2]string{
			{`"result":{"text":"HI"}`, `"result":{"text":"HI"}}`},
			{`"result":null`, `"result":{"text":""}`},
			{`"result":{"body64":"/w=="}`, `"result":{"body64":"/w=="}`},
			{`"error":{"code":404,"message":"no"}`, `"error":{"code":404,"message":"no"}`},
			{`"error":{"code":-1,"message":"no"}`, `"error":{"code":500,"message":"no"}`},
			{`"result":5`, "invalid answer"},
			{`"result":{"text":'a'}`, "invalid answer"},
			{`"result":{"text":"\u0000"}`, `"result":{"body64":"AA=="}`},
		} {
			ann.send(`"id":"c","method":"call","params":{"service":"upper","text":"hi","to":"bob"}`)
			bob.want(fmt.Sprintf(`"id":%d,"method":"call"`, i+1), `"service":"upper","text":"hi"`, `"name":"ann"`)
			bob.send(`"id":%d,%s`, i+1, c[0])
			ann.want(`"id":"c"`, c[1])
		}
		ann.ask("call", `"service":"lower"`, `"code":-32001`)
		ann.ask("call", `"service":"upper","timeout":0.5`, `"code":-32003`)
		bob.want(`"method":"call"`)

		ann.send(`"id":"last","method":"call","params":{"service":"upper"}`)
		bob.want(`"method":"call"`)
		bob.in.Close()
		ann.want(`"id":"last"`, `"code":-32003`, "the program exited")
	})
}

// Blocking would deadlock: the program's responses would be queued behind the calls that wait for them.
func TestTooManyCallsToItselfAreRefused(t *testing.T) {
	simulate(t, func(t *testing.T, ann, _ *client) {
		ann.send(`"method":"serve","params":{"service":"self"}`)
		for i := range maxPending + 1 {
			ann.send(`"id":"%d","method":"call","params":{"service":"self","timeout":10}`, i)
		}
		ann.want(`"id":"1024"`, `"code":-32002`)
		ann.want(`"id":1,"method":"call"`)
		ann.send(`"id":1,"result":{"text":"mine"}`)
		ann.want(`"result":{"text":"mine"}`)
	})
}

func TestACallToItselfEndsWithTheInput(t *testing.T) {
	simulate(t, func(t *testing.T, ann, _ *client) {
		ann.send(`"method":"serve","params":{"service":"self"}`)
		ann.send(`"id":"c","method":"call","params":{"service":"self"}`)
		ann.in.Close()
		ann.want(`"id":"c"`, "the program exited")
	})
}

func TestMaps(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		ann.ask("map.get", `"map":"m","key":"a/1"`, `"code":-32001`)
		ann.send(`"method":"map.set","params":{"map":"m","key":"a/1","text":"one"}`)
		ann.ask("map.get", `"map":"m","key":"a/1"`, `"result":{"text":"one","by":"`+ann.node.ID().String())
		bob.ask("map.get", `"map":"m","key":"none"`, `"result":null`)
		bob.ask("map.watch", `"map":"m","prefix":"a/"`, `"result":{}`)
		bob.want(`"method":"change"`, `"type":"SET","map":"m","key":"a/1","value":"one"`)
		bob.want(`"type":"READY","map":"m"`)

		ann.ask("map.set", `"map":"m","key":"a/2","body64":"/w==","ttl":5`, `"members":1`)
		bob.want(`"key":"a/2","value64":"/w=="`)
		bob.want(`"type":"DELETE"`, `"a/2"`)
		ann.ask("map.del", `"map":"m","key":"a/1"`, `"members":1`)
		bob.want(`"type":"DELETE"`, `"a/1"`)
		ann.ask("map.set", `"map":"m","key":"a/3","bound":true`, `"members":1`)
		bob.want(`"key":"a/3","value":""`)
		ann.in.Close()
		bob.want(`"type":"DELETE"`, `"a/3"`)
	})
}

func TestADeviceThatBootsIn1970CanWrite(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		bob.host.SetClock(time.Unix(0, 0))
		ann.ask("map.set", `"map":"m","key":"k","text":"old"`, `"members":0`)
		ann.ask("map.watch", `"map":"m"`, `"result":{}`)
		bob.ask("map.set", `"map":"m","key":"k","text":"new"`, `"members":1`)
		ann.want(`"value":"new"`)
	})
}

func TestTheLatestStampCanBePrinted(t *testing.T) {
	entry := shared.Entry{Time: time.UnixMilli(1<<48 - 1)}
	if line := encodeRequest(nil, "change", newChange("m", shared.Change{Key: "k", New: &entry})); !strings.Contains(string(line), "9999-") {
		t.Errorf("got %s", line)
	}
}

func TestLog(t *testing.T) {
	simulate(t, func(t *testing.T, ann, _ *client) {
		ann.ask("log", `"text":"hot","level":"debug","attrs":{"n":9007199254740993,"in":{"f":1.5},"all":[1,"a"]}`, `"collectors":0`)
		got := <-ann.records
		const want = `map[all:[1,"a"] in:map[f:1.5] n:9007199254740993]`
		if got.Text != "hot" || got.Level != zrelog.Debug || fmt.Sprint(got.Attrs) != want {
			t.Errorf("got %+v", got)
		}
		ann.end()
		if <-ann.ended; !strings.Contains(ann.stderr.String(), "no collector was found") {
			t.Errorf("the line was lost silently: %q", ann.stderr)
		}
	})
}
