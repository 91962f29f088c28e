package recordfile

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/lease/record"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

var ballot = record.Ballot{Epoch: 7, Nonce: 1}

// A voter is a File that one term has opened.
type voter struct {
	*File
	t      *testing.T
	logged bytes.Buffer
}

func newVoter(t *testing.T) *voter {
	v := &voter{t: t, File: &File{path: filepath.Join(t.TempDir(), "job.lease.record")}}
	v.restart()
	check.Must(v.Serve(record.Open, record.Change{Ballot: ballot}))
	t.Cleanup(func() { check.NoError(t, v.Close()) })
	return v
}

func (v *voter) restart() {
	check.NoError(v.t, v.Close())
	v.File = check.Must(Open(v.path, false, slog.New(slog.NewTextHandler(&v.logged, nil))))
}

func (v *voter) set(key, value string) error {
	from := v.copy.Version
	lines := record.AppendLine(nil, key, value)
	_, err := v.Serve(record.Put, record.Change{Ballot: ballot, From: from, To: record.Version{Epoch: ballot.Epoch, Offset: from.Offset + 9}, Lines: lines})
	return err
}

func (v *voter) size() int64 { return check.Must(os.Stat(v.path)).Size() }

// wantStored checks that the file contains the copy.
func (v *voter) wantStored() {
	v.t.Helper()
	stored := check.Must(Read(v.path))
	if !bytes.Equal(stored.Whole().Append(nil), v.copy.Whole().Append(nil)) {
		v.t.Fatalf("the file has the version %v and %d bytes, and the copy %v and %d", stored.Version, stored.Size(), v.copy.Version, v.copy.Size())
	}
}

func TestNoFileIsCreatedWithoutARequest(t *testing.T) {
	dir := t.TempDir()
	check.NoError(t, check.Must(Open(filepath.Join(dir, "r"), false, slog.Default())).Close())
	check.Equal(t, "the entries", len(check.Must(os.ReadDir(dir))), 0)
}

func TestTheFileFollowsItsCopyAndStaysWithinItsRoom(t *testing.T) {
	for seed, room := range []int64{300 << 10, 800 << 10, 1 << 30} {
		v, rng, failed := newVoter(t), rand.New(rand.NewPCG(uint64(seed), 0)), 0
		for range 120 {
			if rng.IntN(20) == 0 {
				v.restart()
			}
			v.Room = func() int64 { return room - v.size() }
			before, old := v.copy.Version, check.Must(os.Stat(v.path))
			err := v.set(fmt.Sprint(rng.IntN(4)), strings.Repeat("x", rng.IntN(50_000)))
			if err != nil {
				failed++
				check.Equal(t, "the version after "+err.Error(), v.copy.Version, before)
			}
			peak := v.size()
			if !os.SameFile(old, check.Must(os.Stat(v.path))) {
				peak += old.Size()
			}
			if v.wantStored(); peak > room+1<<10 || v.size() > 2*200_000+slack+2*growth {
				t.Fatalf("with room for %d bytes, it has used %d", room, peak)
			}
		}
		check.Equal(t, fmt.Sprint("whether writes have failed with ", room), failed > 0, seed == 0)
	}
}

func TestATornLastFrameIsIgnored(t *testing.T) {
	v := newVoter(t)
	check.NoError(t, v.set("a", "1"))
	begin := v.end
	check.NoError(t, v.set("a", strings.Repeat("2", 30)))
	whole, end := check.Must(os.ReadFile(v.path)), v.end
	copy(whole, head(begin))
	for at := begin; at < end; at += 3 {
		for _, hole := range [][2]int64{{at, end}, {begin, at + 4}} { // Its sectors may arrive in any order.
			torn := bytes.Clone(whole[:end])
			clear(torn[hole[0]:hole[1]])
			check.NoError(t, os.WriteFile(v.path, torn, 0o600))
			v.restart()
			check.Equal(t, "the value", v.copy.Get("a"), "1")
		}
	}
	check.Equal(t, "whether the torn frame is left", bytes.Contains(check.Must(os.ReadFile(v.path)), []byte("222")), false)
	check.NoError(t, v.set("b", "3"))
	v.wantStored()
	check.Equal(t, "the log", v.logged.String(), "")
}

func TestADamagedFileNeverPassesForAnOlderCopy(t *testing.T) {
	for name, damage := range map[string]func(data []byte) []byte{
		"a frame in the middle":   func(data []byte) []byte { return bytes.Replace(data, []byte("second"), []byte("sekond"), 1) },
		"the first frame":         func(data []byte) []byte { return data[:len(firstLine)+10] },
		"truncated in a frame":    func(data []byte) []byte { return data[:bytes.Index(data, []byte("third"))] },
		"truncated after a frame": func(data []byte) []byte { return data[:bytes.Index(data, []byte("second\n"))+len("second\n")+3] },
		"the last frame":          func(data []byte) []byte { return bytes.Replace(data, []byte("third"), []byte("thirt"), 1) },
		"a zeroed end":            func(data []byte) []byte { return append(data[:headSize+40], make([]byte, 9000)...) },
		"empty":                   func([]byte) []byte { return nil },
		"zeros":                   func(data []byte) []byte { return make([]byte, len(data)) },
	} {
		t.Run(name, func(t *testing.T) {
			v := newVoter(t)
			for _, value := range []string{"first", "second", "third"} {
				check.NoError(t, v.set("a", value))
			}
			damaged := damage(check.Must(os.ReadFile(v.path)))
			check.NoError(t, os.WriteFile(v.path, damaged, 0o600))
			for range 2 { // It stays known as damaged until a holder fills it.
				v.restart()
				check.Equal(t, "the version", check.Must(v.Serve(record.Open, record.Change{Ballot: ballot})).To, record.Lost)
			}
			check.Equal(t, "the warning", strings.Contains(v.logged.String(), "damaged"), true)
			check.Equal(t, "the damaged file is kept", bytes.Equal(check.Must(os.ReadFile(v.path+disk.AsideSuffix)), damaged), true)
			check.NoError(t, v.set("a", "refilled"))
			v.wantStored()
		})
	}
}

func TestAWholeCopyNeedsNoRoomForTheOldContent(t *testing.T) {
	const size = 1 << 20
	v := newVoter(t)
	v.Room = func() int64 { return 3*size + slack + 3*growth - v.size() }
	for i := range uint64(8) {
		whole := record.AppendLine(nil, "a", strings.Repeat("x", size))
		check.Must(v.Serve(record.Put, record.Change{Ballot: ballot, To: record.Version{Epoch: ballot.Epoch, Offset: 100 * (i + 1)}, Lines: whole}))
		check.NoError(t, v.set("b", "1"))
		v.wantStored()
	}
}

func TestARestartedVoterNeedsNoRoomForTheNextWrites(t *testing.T) {
	v := newVoter(t)
	v.restart()
	v.Room = func() int64 { return 0 }
	check.NoError(t, v.set("a", "1"))
	v.wantStored()
	file := v.file
	check.NoError(t, v.Close())
	check.Equal(t, "whether the file is closed", errors.Is(file.Close(), os.ErrClosed), true)
}

func TestANewerFileIsLeftAlone(t *testing.T) {
	path := filepath.Join(t.TempDir(), "r")
	check.NoError(t, os.WriteFile(path, []byte("zyre record 2\n"), 0o600))
	_, err := Open(path, false, slog.Default())
	check.Equal(t, fmt.Sprint(err), errors.Is(err, disk.ErrNewer), true)
}

func TestAFileThatWasTouchedIsRewrittenBeforeTheNextResponse(t *testing.T) {
	for name, touch := range map[string]func(path string, old []byte) error{
		"removed": func(path string, _ []byte) error { return os.Remove(path) },
		"truncated": func(path string, old []byte) error {
			info := check.Must(os.Stat(path))
			return errors.Join(os.WriteFile(path, old[:len(old)-1], 0o600), os.Chtimes(path, time.Time{}, info.ModTime()))
		},
		"overwritten": func(path string, old []byte) error {
			return errors.Join(os.WriteFile(path, old, 0o600), os.Chtimes(path, time.Time{}, time.Now().Add(time.Second)))
		},
		"replaced": func(path string, old []byte) error {
			info := check.Must(os.Stat(path))
			return errors.Join(os.WriteFile(path+"~", old, 0o600), os.Chtimes(path+"~", time.Time{}, info.ModTime()), os.Rename(path+"~", path))
		},
	} {
		t.Run(name, func(t *testing.T) {
			v := newVoter(t)
			old := check.Must(os.ReadFile(v.path))
			check.NoError(t, v.set("a", "1"))
			check.NoError(t, touch(v.path, old))
			check.Must(v.Serve(record.Read, record.Change{Ballot: ballot}))
			v.wantStored()
			check.Equal(t, "the warning", strings.Contains(v.logged.String(), "moved or changed"), true)
		})
	}
}

func TestAFailedWriteIsRetriedWithBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v := newVoter(t)
		check.NoError(t, v.set("a", "1"))
		dir := filepath.Dir(v.path)
		check.NoError(t, os.RemoveAll(dir))
		check.Equal(t, "a write without its directory fails", v.set("a", "2") != nil, true)
		check.NoError(t, os.Mkdir(dir, 0o700))
		_, err := v.Serve(record.Read, record.Change{Ballot: ballot})
		check.Equal(t, "even a read fails at first", err != nil, true)
		<-time.After(rewriteBackoff.First)
		check.NoError(t, v.set("b", "3"))
		v.wantStored()
		check.Equal(t, "the content", string(v.copy.Lines()), "a\t1\nb\t3\n")
	})
}
