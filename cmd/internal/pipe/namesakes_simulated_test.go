package pipe

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestANameRefersToTheNodeThatIsAlive(t *testing.T) {
	for method, params := range map[string]string{
		"whisper": `"peer":"bob","text":"hello"`,
		"call":    `"service":"echo","to":"bob","text":"hello"`,
		"post":    pathParam(t, "box") + `,"peer":"bob","text":"hello"`,
	} {
		t.Run(method, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				ann := startClient(t, lan, "ann", zyre.Config{})
				defer ann.end()
				var bobs []*client
				for _, host := range []string{"first", "second"} {
					bob := startClientOn(t, lan, host, "bob", zyre.Config{})
					defer bob.end()
					bob.ask("serve", `"service":"echo"`, `"result":{}`)
					bob.ask("inbox", pathParam(t, "box"), `"result":{}`)
					bobs = append(bobs, bob)
				}
				time.Sleep(time.Second)
				ann.ask(method, params, "matches 2 peers")

				time.Sleep(time.Second)
				bobs[0].host.PowerOff()
				began := time.Now()
				ann.send(`"id":1,"method":%q,"params":{%s}`, method, params)
				bobs[1].want(`"hello"`)
				if took := time.Since(began); took > 2*time.Second {
					t.Errorf("the message took %v", took)
				}
			})
		})
	}
}

func TestEachWhisperGoesToTheCurrentOwnerOfAName(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := startClient(t, lan, "ann", zyre.Config{})
		defer ann.end()
		bob := startClient(t, lan, "bob", zyre.Config{})
		defer bob.end()
		ann.ask("whisper", `"peer":"bob","text":"first"`, `"result":{}`)
		bob.want(`"first"`)
		namesake := startClientOn(t, lan, "other", "bob", zyre.Config{})
		defer namesake.end()
		ann.want(`"ENTER"`, namesake.node.ID().String())
		ann.ask("whisper", `"peer":"bob"`, "matches 2 peers")
		if err := bob.finish(); err != nil {
			t.Fatal(err)
		}
		ann.want(`"EXIT"`)
		ann.ask("whisper", `"peer":"bob","text":"second"`, `"result":{}`)
		namesake.want(`"second"`)
	})
}
