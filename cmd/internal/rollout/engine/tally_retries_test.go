package engine

import (
	"encoding/json"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAFullDiskThatRelease090HasStoredIsNoLongerAFailure(t *testing.T) {
	const full = "no room in the store: the disk has 0 bytes free, and the file needs 3145728"
	var stored Progress
	check.NoError(t, json.Unmarshal([]byte(`{"turns":{
		"a":{"failure":"`+full+`","command":true},
		"b":{"failure":"the command ended with exit code 1: no space left on device","command":true}}}`), &stored))
	e := NewTally(TallyConfig{Stay: true, Batch: 1, MaxFailures: 1})
	e.Resume(epoch, []File{parseGroupFile("fw@1")}, stored, false)
	check.Equal(t, "the turn of a", e.progress.Turns["a"], Turn{Obstacle: full, Command: true})
	check.Equal(t, "who may start", []bool{e.mayStart("a"), e.mayStart("b")}, []bool{true, false})
}
