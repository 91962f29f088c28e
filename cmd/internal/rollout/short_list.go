package rollout

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
)

// ShortList accepts a JSON array of at most engine.MaxFiles elements, and stores nothing.
type ShortList struct{}

// UnmarshalJSON implements json.Unmarshaler.
func (*ShortList) UnmarshalJSON(text []byte) error {
	if bytes.Count(text, []byte(",")) < engine.MaxFiles {
		return nil
	}
	var first [engine.MaxFiles + 1]json.RawMessage // Further elements are skipped.
	if err := json.Unmarshal(text, &first); err != nil {
		return err
	}
	if first[engine.MaxFiles] != nil {
		return fmt.Errorf("a message must list at most %d files", engine.MaxFiles)
	}
	return nil
}

// UnmarshalChecked decodes a peer's message into v. It first decodes it into lists, which has a
// ShortList for each array, because an element of three bytes can take a hundred in memory.
func UnmarshalChecked(text []byte, lists, v any) error {
	if err := json.Unmarshal(text, lists); err != nil {
		return err
	}
	return json.Unmarshal(text, v)
}
