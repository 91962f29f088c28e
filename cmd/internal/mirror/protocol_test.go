package mirror

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A protocolLab has three nodes, and a source with the files a and d/b. A test replaces one end with a mock.
type protocolLab struct {
	*testing.T
	sending, receiving, bystander *service.Mesh
	source                        *Snapshot
	pages                         tree.Pages
	inbox                         string
}

func newProtocolLab(t *testing.T) *protocolLab {
	t.Parallel()
	var meshes []*service.Mesh
	for _, node := range zyretest.Mesh(t, 3) {
		m := check.Must(service.Attach(node, service.Options{}))
		t.Cleanup(func() { _ = m.Close(t.Context()) }) // That context has ended.
		meshes = append(meshes, m)
	}
	dir := t.TempDir()
	hosttest.WriteFiles(t, dir, "a", "d/b")
	source := check.Must(newListedSource(dir).Scan(t.Context()))
	return &protocolLab{t, meshes[0], meshes[1], meshes[2], source, source.Listing.Pages(nil), t.TempDir()}
}

func (l *protocolLab) request() Request {
	return Request{Top: "run", Host: tree.Tag("host"), Source: tree.Tag("source"), Disks: l.source.Disks}
}

// awaitBothEnds waits until every node knows that the two ends have the service.
func (l *protocolLab) awaitBothEnds() {
	const group = naming.ServiceGroup + access.MirrorService
	for m, want := range map[*service.Mesh]int{l.sending: 1, l.receiving: 1, l.bystander: 2} {
		check.NoError(l, m.Node().WaitFor(l.Context(), func() bool { return len(m.Node().PeersByGroup(group)) == want }))
	}
}

// call returns the code with which a node answers, or 0 for success.
func (l *protocolLab) call(from, to *service.Mesh, body []byte) int {
	for _, err := range from.Stream(l.Context(), access.MirrorService, body, service.To(to.Node().ID())) {
		if failure, ok := errors.AsType[*service.Failure](err); ok {
			return failure.Code
		} else if err != nil {
			l.Error(err)
		}
	}
	return 0
}

// mockReceiver returns a Sender whose receiver answers with handle.
func (l *protocolLab) mockReceiver(handle service.Handler) *Sender {
	s := check.Must(NewSender(l.sending))
	check.Must(l.receiving.Serve(access.MirrorService, handle, hooks.LayerEndpoint))
	l.awaitBothEnds()
	return s
}

func (l *protocolLab) sync(s *Sender, req Request) error {
	_, err := s.Sync(l.Context(), l.receiving.Node().ID(), curve.Key{}, req, l.source, func(Report) {})
	return err
}

// mockSender starts a Receiver whose sender answers with handle.
func (l *protocolLab) mockSender(handle service.Handler) {
	opt := content.Options{Inbox: l.inbox}
	hooks.Of(&opt).Archive = true
	hooks.Of(&opt).Preserve = true
	c := check.Must(content.Attach(l.receiving.Node(), opt))
	l.Cleanup(func() { check.NoError(l, c.Close(context.Background())) })
	r := &Receiver{Inbox: hooks.Of(c).Inbox.(filestore.Inbox), OnRefusal: func(zyre.ID, string, error) {}}
	r.HadOtherSource = func(context.Context, curve.Key, *Request) bool { return false }
	check.Must(r.Start(l.receiving))
	check.Must(l.sending.Serve(access.MirrorService, handle, hooks.LayerEndpoint))
	l.awaitBothEnds()
}

func (l *protocolLab) askForRound(req Request, ids []byte) int {
	return l.call(l.sending, l.receiving, slices.Concat(check.Must(json.Marshal(req)), []byte("\n"), ids))
}

func (l *protocolLab) wantNoCopy() {
	l.Helper()
	for _, entry := range check.Must(os.ReadDir(l.inbox)) {
		check.Equal(l, entry.Name()+" is hidden", strings.HasPrefix(entry.Name(), "."), true)
	}
}

func get(kind byte, numbers ...int64) []byte {
	body := []byte{kind}
	for _, n := range numbers {
		body = binary.AppendVarint(body, n)
	}
	return body
}

// response returns a part with some items, none of which may be empty.
func response(items ...string) []byte {
	part := []byte{plainPart}
	for _, item := range items {
		part = append(append(binary.BigEndian.AppendUint32(part, uint32(len(item))), item...), 0, 0, 0, 0)
	}
	return part
}

const emptySummary = `{"summary":{}}`

func TestASenderServesOnlyAReceiverThatIsInARound(t *testing.T) {
	l := newProtocolLab(t)
	var s *Sender
	var isCheck bool
	file := hooks.File{Name: "run/a", SHA256: filemq.SHA256(l.source.Listing.Get("a").Digest).String()}
	opens := func(f hooks.File) bool {
		content, _, err := s.Open(f)
		return err == nil && content.Close() == nil
	}
	s = l.mockReceiver(func(context.Context, *service.Request) ([]byte, error) {
		check.Equal(t, "a page", l.call(l.receiving, l.sending, get(getPages, 0)), 0)
		check.Equal(t, "a file is served", l.call(l.receiving, l.sending, get(getFiles, 1, 0)) == 0, !isCheck)
		check.Equal(t, "its pieces are served", s.IsServing(curve.Key{}) && opens(file), !isCheck)
		check.Equal(t, "a bystander's page", l.call(l.bystander, l.sending, get(getPages, 0)), codeNotFound)
		check.Equal(t, "a bystander's file", l.call(l.bystander, l.sending, get(getFiles, 1, 0)), codeNotFound)
		check.Equal(t, "another key is served", s.IsServing(curve.Key{1}), false)
		for _, other := range []hooks.File{{Name: "run/d/b"}, {Name: "run/../run/a"}, {Name: "other/a"}, {Group: "g", Name: "run/a"}} {
			other.SHA256 = file.SHA256
			check.Equal(t, other.Name+" is opened", opens(other), false)
		}
		return []byte(emptySummary), nil
	})
	for _, isCheck = range []bool{false, true} {
		req := l.request()
		req.IsCheck = isCheck
		check.NoError(t, l.sync(s, req))
		check.Equal(t, "a page after the round", l.call(l.receiving, l.sending, get(getPages, 0)), codeNotFound)
		check.Equal(t, "pieces are served after the round", s.IsServing(curve.Key{}) || opens(file), false)
	}
}

func TestASenderRejectsMalformedRequests(t *testing.T) {
	l := newProtocolLab(t)
	s := l.mockReceiver(func(context.Context, *service.Request) ([]byte, error) {
		for name, body := range map[string][]byte{
			"another kind": get('x'), "a truncated number": {getPages, 0x80}, "a negative page": get(getPages, -1), "a page too far": get(getPages, 1),
			"too many numbers": get(getPages, make([]int64, 2*maxWants+1)...), "no offset": get(getFiles, 1), "a directory": get(getFiles, 0, 0),
			"an entry too far": get(getFiles, 4, 0), "an offset too far": get(getFiles, 1, 2), "a negative offset": get(getFiles, 1, -1),
		} {
			check.Equal(t, name, l.call(l.receiving, l.sending, body), codeMalformed)
		}
		return []byte(emptySummary), nil
	})
	check.NoError(t, l.sync(s, l.request()))
}

func TestASenderDoesNotReadThroughALinkThatHasReplacedAnEntry(t *testing.T) {
	l := newProtocolLab(t)
	private := t.TempDir()
	hosttest.WriteFiles(t, private, "b")
	for name, target := range map[string]string{"a": private + "/b", "d": private} {
		check.NoError(t, os.Rename(filepath.Join(l.source.Dir, name), filepath.Join(private, "old-"+name)))
		if err := os.Symlink(target, filepath.Join(l.source.Dir, name)); err != nil {
			t.Skip(err)
		}
	}
	s := l.mockReceiver(func(ctx context.Context, call *service.Request) ([]byte, error) {
		wants := []Want{{Entry: l.source.Listing.Get("a")}, {Entry: l.source.Listing.Get("d/b")}}
		return []byte(emptySummary), remote{mesh: l.receiving, call: call, listing: l.source.Listing}.read(ctx, wants, func(i int, content io.Reader) {
			check.Equal(t, wants[i].Name, string(check.Must(io.ReadAll(content))), "")
		})
	})
	check.NoError(t, l.sync(s, l.request()))
}

func TestAMalformedResponseEndsARoundForGood(t *testing.T) {
	l := newProtocolLab(t)
	answers := make(chan string, 1)
	s := l.mockReceiver(func(context.Context, *service.Request) ([]byte, error) { return []byte(<-answers), nil })
	for _, answer := range []string{"", "{", "null", `{"needs":1}`, `{"summary":1}`} {
		answers <- answer
		refusal, ok := errors.AsType[*Refusal](l.sync(s, l.request()))
		check.Equal(t, answer+" is a failure", ok && !refusal.IsDeclined, true)
	}
}

func TestAReceiverRejectsMalformedRequests(t *testing.T) {
	l := newProtocolLab(t)
	l.mockSender(func(context.Context, *service.Request) ([]byte, error) {
		t.Error("the receiver has begun a round")
		return nil, fs.ErrInvalid
	})
	for _, body := range []string{"", "null", "{}", "[]\n", `{"top":1}`} {
		check.Equal(t, body, l.call(l.sending, l.receiving, []byte(body)), codeMalformed)
	}
	check.Equal(t, "a truncated ID", l.askForRound(l.request(), l.pages.IDs()[1:]), codeMalformed)
	for name, spoil := range map[string]func(*Request){
		"no source":         func(r *Request) { r.Source = "" },
		"no disk":           func(r *Request) { r.Disks = nil },
		"a long origin":     func(r *Request) { r.Origin = strings.Repeat("x", 65) },
		"a long head":       func(r *Request) { r.Identity = strings.Repeat("x", maxHead) },
		"a bad pattern":     func(r *Request) { r.Excludes = Patterns{{Glob: "["}} },
		"a costly pattern":  func(r *Request) { r.Excludes = Patterns{{Glob: strings.Repeat("{,}", MaxAlternatives) + "x"}} },
		"too many patterns": func(r *Request) { r.Excludes = slices.Repeat(Patterns{{Glob: "x"}}, maxExpansions+1) },
	} {
		req := l.request()
		spoil(&req)
		check.Equal(t, name, l.askForRound(req, l.pages.IDs()), codeMalformed)
	}
	for _, top := range []string{"", ".", "..", "../x", "/x", "a/../..", ".filemq", "a/.git", "@group/x", "a//b"} {
		req := l.request()
		req.Top = top
		check.Equal(t, "the directory "+top, l.askForRound(req, l.pages.IDs()), codeRefused)
	}
	req := l.request()
	req.Group = "other"
	check.Equal(t, "another group", l.askForRound(req, l.pages.IDs()), codeDeclined)
	check.Equal(t, "no listing", l.askForRound(l.request(), nil), codeRefused)
	l.wantNoCopy()
}

func TestAReceiverRejectsMalformedListings(t *testing.T) {
	l := newProtocolLab(t)
	answers := make(chan []byte, 1)
	l.mockSender(func(context.Context, *service.Request) ([]byte, error) { return <-answers, nil })
	page := string(l.pages[0].Data)
	for name, answer := range map[string][]byte{
		"nothing": nil, "no item": {plainPart}, "a truncated length": {plainPart, 0}, "a truncated chunk": response(page)[:10],
		"no end": response(page)[:5+len(page)], "bad compression": {packedPart, 1, 2, 3},
	} {
		answers <- answer
		check.Equal(t, name, l.askForRound(l.request(), l.pages.IDs()), codeLost)
	}
	answers <- response(page + "x")
	check.Equal(t, "another page", l.askForRound(l.request(), l.pages.IDs()), codeRefused)

	top, file := l.source.Listing[0], func(name string) *tree.Entry { return &tree.Entry{Name: name, Size: 1, Digest: tree.Digest{1}} }
	for name, listing := range map[string]tree.Listing{
		"no top": {file("a")}, "a file as the top": {file("")}, "no parent": {top, file("d/a")}, "a file as a parent": {top, file("a"), file("a/b")},
		"a duplicate": {top, file("a"), file("a")}, "another order": {top, file("b"), file("a")}, "no digest": {top, {Name: "a"}},
		"a way up": {top, {Name: "..", Kind: tree.Dir}, file("../a")}, "an absolute name": {top, file("/a")}, "a line break": {top, file("a\n")},
	} {
		pages := listing.Pages(nil)
		var items []string
		for _, page := range pages {
			items = append(items, string(page.Data))
		}
		answers <- response(items...)
		check.Equal(t, name, l.askForRound(l.request(), pages.IDs()), codeRefused)
	}
	l.wantNoCopy()
}

func TestAReceiverStoresOnlyTheListedContent(t *testing.T) {
	l := newProtocolLab(t)
	answers := make(chan []byte, 1)
	l.mockSender(func(_ context.Context, call *service.Request) ([]byte, error) {
		if call.Body[0] == getPages {
			return response(string(l.pages[0].Data)), nil
		}
		return <-answers, nil
	})
	for _, files := range [][]string{{"x", "d/x"}, {"x", "d"}, {"a and more", "other"}} {
		answers <- response(files...)
		check.Equal(t, "the round", l.askForRound(l.request(), l.pages.IDs()), 0)
	}
	check.Equal(t, "the copy", hosttest.Tree(t, l.inbox+"/run"), "a=a")
}

func TestOneKeyCannotTakeAllRounds(t *testing.T) {
	r, key := &Receiver{calls: map[curve.Key]int{}}, curve.Key{1}
	r.count(key, maxRoundsPerKey)
	isBusy := func(key curve.Key) bool {
		_, err := r.serve(t.Context(), &service.Request{CallerKey: key})
		return errors.Is(err, service.ErrBusy)
	}
	check.Equal(t, "it is busy for that key", isBusy(key), true)
	check.Equal(t, "it is busy for another", isBusy(curve.Key{2}), false)
	r.count(key, -1)
	check.Equal(t, "it is busy after a round has ended", isBusy(key), false)
}

func TestADamagedCacheKeepsItsIntactPages(t *testing.T) {
	dir := t.TempDir()
	hosttest.Mkdir(t, filepath.Join(dir, filepath.Dir(listingsDir)), 0o700)
	root := check.Must(os.OpenRoot(dir))
	defer root.Close()
	listing := tree.Listing{{Kind: tree.Dir}}
	for i := range 500 {
		listing = append(listing, &tree.Entry{Name: fmt.Sprintf("%03d", i), Digest: tree.Digest{1}})
	}
	pages := listing.Pages(nil)
	loadAndSave := func() int {
		c := listingCache{root: root, name: filepath.Join(listingsDir, "x")}
		defer c.save(pages)
		return len(c.load(pages.IDs()))
	}
	check.Equal(t, "the pages at first", loadAndSave(), 0)
	check.Equal(t, "the saved pages", loadAndSave(), len(pages))
	path := filepath.Join(dir, listingsDir, "x")
	check.NoError(t, os.Truncate(path, check.Must(os.Stat(path)).Size()-1))
	check.Equal(t, "the intact pages", loadAndSave(), len(pages)-1)
	check.Equal(t, "the repaired pages", loadAndSave(), len(pages))
}
