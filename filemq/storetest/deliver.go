package storetest

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
)

var digits = []byte("0123456789")

func (s *suite) committed() {
	got := s.deliver("a/b/file", digits)
	want := entry("a/b/file", digits)
	if !got.SameContent(&want) || got.SHA1 != want.SHA1 || !got.ModTime.Equal(at) {
		s.Errorf("committed %+v", got)
	}
	s.holds("a/b/file", digits)
	if e, _ := s.find("a/b/file"); !e.ModTime.Equal(at) {
		s.Errorf("published with time %v", e.ModTime)
	}
}

func (s *suite) replaced() {
	s.deliver("file", bytes.Repeat(digits, 1000))
	s.deliver("file", digits)
	s.holds("file", digits)
	other := bytes.Repeat(digits, 500)
	p := s.create(entry("file", other))
	s.write(p, other, 0, 100)
	s.holds("file", digits)
	s.must(p.Close())
	s.holds("file", digits)
	if n := len(s.snapshot().Entries); n != 1 {
		s.Errorf("%d entries", n)
	}
}

func (s *suite) empty() {
	s.deliver("none", nil)
	s.holds("none", nil)
	p := s.create(filemq.Entry{Path: "unknown", Size: filemq.Unknown})
	_, err := p.Commit(s.Context(), filemq.Entry{Path: "unknown", Size: filemq.Unknown})
	s.must(err)
	s.holds("unknown", nil)
}

func (s *suite) anyOrder() {
	want := entry("file", digits)
	p := s.create(want)
	for _, c := range [][2]int{{7, 10}, {0, 2}, {5, 7}, {1, 4}, {6, 9}} {
		s.write(p, digits, c[0], c[1])
	}
	if have := []filemq.Span{{Start: 0, End: 4}, {Start: 5, End: 10}}; !slices.Equal(p.Have(), have) {
		s.Errorf("has %v, want %v", p.Have(), have)
	}
	buf := make([]byte, 4)
	if n, err := p.ReadAt(buf, 6); n != 4 || err != nil || string(buf) != "6789" {
		s.Errorf("read %q, %v", buf[:n], err)
	}
	n, err := p.ReadAt(buf, 2)
	s.is(err, io.ErrUnexpectedEOF, "read over a gap")
	if string(buf[:n]) != "23" {
		s.Errorf("read %q", buf[:n])
	}
	s.lacksFile("file")
	s.write(p, digits, 4, 5)
	_, err = p.Commit(s.Context(), want)
	s.must(err)
	s.holds("file", digits)
}

// lacksFile is like lacks but allows an incomplete file.
func (s *suite) lacksFile(path string) {
	s.Helper()
	if e, ok := s.find(path); ok && !e.Deleted {
		s.Errorf("unexpected file %v", &e)
	}
}

func (s *suite) continued() {
	want := entry("file", digits)
	p := s.create(want)
	s.write(p, digits, 3, 6)
	s.must(p.Close())
	begun, err := s.Store.Partials(s.Context())
	s.must(err)
	have := []filemq.Span{{Start: 3, End: 6}}
	if len(begun) != 1 || !begun[0].Entry.SameContent(&want) || begun[0].Entry.Path != "file" || !slices.Equal(begun[0].Have, have) {
		s.Fatalf("incomplete files: %+v", begun)
	}
	p = s.create(want)
	if !slices.Equal(p.Have(), have) {
		s.Errorf("resumes with %v, want %v", p.Have(), have)
	}
	s.write(p, digits, 0, 3)
	s.write(p, digits, 6, 10)
	_, err = p.Commit(s.Context(), want)
	s.must(err)
	s.holds("file", digits)
	if begun, _ = s.Store.Partials(s.Context()); len(begun) > 0 {
		s.Errorf("incomplete files: %+v", begun)
	}
}

func (s *suite) otherContent() {
	p := s.create(entry("file", digits))
	s.write(p, digits, 0, 5)
	s.must(p.Close())
	other := []byte("abcdefghij")
	p = s.create(entry("file", other))
	if have := p.Have(); len(have) > 0 {
		s.Errorf("resumes with %v of another content", have)
	}
	s.write(p, other, 0, 10)
	_, err := p.Commit(s.Context(), entry("file", other))
	s.must(err)
	s.holds("file", other)
}

func (s *suite) unrecognised() {
	for _, want := range []filemq.Entry{
		{Path: "file", Size: filemq.Unknown}, {Path: "file", Size: 10}, {Path: "file", Size: filemq.Unknown, SHA256: entry("", digits).SHA256},
	} {
		p := s.create(want)
		s.write(p, digits, 0, 5)
		s.must(p.Close())
		s.lacks("file")
		p = s.create(want)
		if have := p.Have(); len(have) > 0 {
			s.Errorf("%v resumes with %v", want, have)
		}
		s.must(p.Discard())
	}
}

func (s *suite) busy() {
	want := entry("file", digits)
	p := s.create(want)
	_, err := s.Store.Create(s.Context(), want)
	s.is(err, filemq.ErrBusy, "second Create")
	_, err = s.Store.Create(s.Context(), entry("file", nil))
	s.is(err, filemq.ErrBusy, "second Create, for another content")
	s.deliver("other", digits)
	s.must(p.Discard())
	s.deliver("file", digits)
}

func (s *suite) notAnnounced() {
	s.deliver("file", []byte("old"))
	for _, c := range []struct {
		name string
		data []byte
		gap  bool
		is   func(*filemq.Entry)
	}{
		{"another content", []byte("0123456780"), false, func(*filemq.Entry) {}},
		{"too short", digits[:9], false, func(*filemq.Entry) {}},
		{"a gap", digits, true, func(*filemq.Entry) {}},
		{"another size at Commit", digits, false, func(e *filemq.Entry) { e.Size = 9 }},
		{"another digest at Commit", digits, false, func(e *filemq.Entry) { e.SHA256[0]++ }},
		{"another name at Commit", digits, false, func(e *filemq.Entry) { e.Path = "elsewhere" }},
	} {
		is := entry("file", digits)
		p := s.create(is)
		s.write(p, c.data, 0, 4)
		from := 4
		if c.gap {
			from = 5
		}
		s.write(p, c.data, from, len(c.data))
		c.is(&is)
		_, err := p.Commit(s.Context(), is)
		s.is(err, filemq.ErrContent, c.name)
		s.holds("file", []byte("old"))
		if begun, err := s.Store.Partials(s.Context()); err != nil || len(begun) > 0 {
			s.Errorf("%s: incomplete files %v, %v", c.name, begun, err)
		}
	}
	s.lacks("elsewhere")
}

func (s *suite) knownAtCommit() {
	for _, c := range []struct {
		is   filemq.Entry
		want error
	}{
		{filemq.Entry{Path: "file", Size: filemq.Unknown}, nil},
		{entry("file", digits), nil},
		{entry("file", digits[:9]), filemq.ErrContent},
		{filemq.Entry{Path: "file", Size: 11}, filemq.ErrContent},
		{filemq.Entry{Path: "file", Size: 10, SHA256: engine.SHA256{1}}, filemq.ErrContent},
	} {
		p := s.create(filemq.Entry{Path: "file", Size: filemq.Unknown})
		s.write(p, digits, 5, 10)
		s.write(p, digits, 0, 5)
		_, err := p.Commit(s.Context(), c.is)
		s.is(err, c.want, c.is.String())
		s.holds("file", digits)
	}
}

func (s *suite) bounds() {
	p := s.create(entry("file", digits))
	for _, off := range []int64{-1, 8, 1 << 40, engine.MaxSize, 1<<63 - 2} {
		if n, err := p.WriteAt([]byte("xyz"), off); err == nil || n > 0 {
			s.Errorf("wrote %d bytes at %d, %v", n, off, err)
		}
	}
	if have := p.Have(); len(have) > 0 {
		s.Errorf("has %v", have)
	}
	s.must(p.Discard())
	_, err := s.Store.Create(s.Context(), filemq.Entry{Path: "file", Size: engine.MaxSize})
	s.is(err, filemq.ErrFull, "Create with the maximum size")
	s.lacks("file")
}

func (s *suite) ended() {
	want := entry("file", digits)
	for name, end := range map[string]func(filemq.Partial) error{
		"commit":  func(p filemq.Partial) error { _, err := p.Commit(s.Context(), want); return err },
		"close":   filemq.Partial.Close,
		"discard": filemq.Partial.Discard,
	} {
		p := s.create(want)
		s.write(p, digits, 0, 10)
		s.must(end(p))
		_, err := p.WriteAt([]byte("x"), 0)
		s.is(err, filemq.ErrEnded, "WriteAt after "+name)
		_, err = p.ReadAt(make([]byte, 1), 0)
		s.is(err, filemq.ErrEnded, "ReadAt after "+name)
		_, err = p.Commit(s.Context(), want)
		s.is(err, filemq.ErrEnded, "Commit after "+name)
		s.must(p.Close())
		s.must(p.Discard())
		if name == "commit" {
			s.holds("file", digits)
		}
	}
}

func (s *suite) many() {
	const writers, files = 8, 16
	var wg sync.WaitGroup
	for w := range writers {
		wg.Go(func() {
			for i := range files {
				data := bytes.Repeat([]byte{byte(w), byte(i)}, 3000)
				want := entry(fmt.Sprintf("dir%d/sub/%d-%d", i%3, w, i), data)
				p, err := s.Store.Create(s.Context(), want)
				if err != nil {
					s.Error(err)
					return
				}
				_, err = p.WriteAt(data, 0)
				if _, err2 := p.Commit(s.Context(), want); err != nil || err2 != nil {
					s.Error(err, err2)
				}
				if i%4 == 3 {
					if err := s.Store.Delete(s.Context(), want.Path, time.Now()); err != nil {
						s.Error(err)
					}
				}
			}
		})
	}
	wg.Wait()
	there := 0
	for _, e := range s.snapshot().Entries {
		if !e.Deleted {
			there++
		}
	}
	if want := writers * files * 3 / 4; there != want {
		s.Errorf("%d files, want %d", there, want)
	}
	s.holds("dir0/sub/7-0", bytes.Repeat([]byte{7, 0}, 3000))
}
