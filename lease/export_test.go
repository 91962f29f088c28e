package lease

import (
	"log/slog"

	"github.com/zyremesh/go-zyre/internal/lease/recordfile"
	"github.com/zyremesh/go-zyre/lease/internal/engine"
	"github.com/zyremesh/go-zyre/service"
)

// VoteOnDisk is like Vote, but calls disk before each write. Its error fails the write.
func VoteOnDisk(m *service.Mesh, name, file string, log *slog.Logger, disk func() error) (*Voter, error) {
	f, err := openVoterFile(file)
	if err != nil {
		return nil, err
	}
	r, err := recordfile.Open(f.path+".record", f.last.hasRecord, log)
	if err != nil {
		return nil, err
	}
	return startVoter(m, name, faultyFile{f, disk}, f.last.Kept, r, log)
}

type faultyFile struct {
	*voterFile
	disk func() error
}

func (f faultyFile) save(kept engine.Kept) (bool, error) {
	f.turn <- struct{}{}
	isChange := kept != f.last.Kept
	<-f.turn
	if isChange {
		if err := f.disk(); err != nil {
			return false, err
		}
	}
	return f.voterFile.save(kept)
}

// SetRoom replaces the function that returns the free space for the voter's record. Call it before any request.
func (v *Voter) SetRoom(room func() int64) {
	v.mu.Lock() // A request locks it before it uses the file.
	defer v.mu.Unlock()
	v.record.Room = room
}

// WithoutExpiry returns a term with the same epoch that lasts until end is called, or a voter reports a later one.
func (t *Term) WithoutExpiry() (_ *Term, end func()) {
	endless := newTerm(t.lease, t.epoch)
	return endless, func() { endless.end(nil) }
}
