package pipe

import (
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

func TestReceiveOptions(t *testing.T) {
	limited := content.Options{Inbox: "a", Overwrite: true, From: []string{"gw"}}
	limited.Room.File = 5
	limited.Room.Folder = 2 << 20
	plain := content.Options{Inbox: "a", From: []string{"b", "c"}}
	plain.Room.Reserve = disk.AutoReserve
	for text, want := range map[string]content.Options{
		`{"dir":"a","overwrite":true,"from":"gw","max_file":5,"max_inbox":"2M","reserve":0}`: limited,
		`{"dir":"a","from":["b","c"],"reserve":null}`:                                        plain,
	} {
		var p receiveParams
		if err := decode([]byte(text), &p); err != nil || p.check() != nil || !reflect.DeepEqual(p.options(), want) {
			t.Errorf("%s: got %+v, %v", text, p.options(), err)
		}
	}
}

func TestFileEventsMayArriveInPieces(t *testing.T) {
	var got strings.Builder
	n := &fileNotifier{out: newOutput(&got)}
	for _, piece := range []string{`{"a":`, "1}\n{\"b\":2}\n{", "}\n"} {
		if count, err := io.WriteString(n, piece); count != len(piece) || err != nil {
			t.Fatal(count, err)
		}
	}
	const head = `{"jsonrpc":"2.0","method":"file","params":`
	err := n.out.close(t.Context())
	if want := head + `{"a":1}}` + "\n" + head + `{"b":2}}` + "\n" + head + "{}}\n"; err != nil || got.String() != want {
		t.Errorf("got %q, %v", &got, err)
	}
}
