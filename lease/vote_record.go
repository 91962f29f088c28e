package lease

import (
	"cmp"
	"context"
	"strings"

	"github.com/zyremesh/go-zyre/internal/lease/record"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/lease/internal/machine"
	"github.com/zyremesh/go-zyre/service"
)

// serveRecord offers the endpoints for the record. They have their own queue, so that a write delays no renewal.
func (v *Voter) serveRecord(m *service.Mesh) (*service.Service, error) {
	return m.Serve(voterEndpoint(v.name, string(record.Open)), v.handleRecord, service.Parallel(1),
		service.Also(string(record.Read), string(record.Put)))
}

func (v *Voter) handleRecord(_ context.Context, r *service.Request) ([]byte, error) {
	if err := cmp.Or(v.guard.OwnRefusal(access.Vote, v.name), v.guard.Check(v.callerKey(r), access.Hold, v.name)); err != nil {
		return nil, service.Fail(machine.CodeDenied, err.Error())
	}
	request, err := record.Parse(r.Body)
	if err != nil {
		return nil, service.Fail(machine.CodeBadEpoch, err.Error())
	}
	if err := v.beginRecord(request.Ballot.Epoch); err != nil {
		return nil, err
	}
	_, verb, _ := strings.Cut(r.Name, ".")
	response, err := v.record.Serve(record.Verb(verb), request)
	if err == nil && !v.isNoted {
		// The copy is on disk first, so that a crash cannot make a new one count as lost.
		err = v.store.noteRecord()
		v.isNoted = err == nil
	}
	v.endRecord(err)
	if err != nil {
		return nil, service.Fail(machine.CodeNotSaved, err.Error())
	}
	return response.Append(nil), nil
}

// beginRecord returns nil if the caller may use the record's file until it calls endRecord.
func (v *Voter) beginRecord(epoch uint64) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.closed {
		return service.ErrBusy
	}
	if err := v.engine.Learn(epoch); err != nil {
		return service.Fail(machine.CodeBadEpoch, err.Error())
	}
	v.writers++
	v.work.Add(1)
	return nil
}

func (v *Voter) endRecord(err error) {
	defer v.work.Done()
	v.mu.Lock()
	defer v.mu.Unlock()
	v.writers--
	if err != nil {
		v.warn("the voter cannot save the lease's record", "error", err)
	}
	v.closeIfIdle()
}
