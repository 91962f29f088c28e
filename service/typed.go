package service

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/zyremesh/go-zyre/internal/base/text/exactjson"
)

// Func returns a Handler that decodes the request from JSON, calls f, and encodes its result as JSON.
// A request that cannot be decoded into In fails with code 400. f can get the [Request] from
// [RequestOf]. f owns its input. Its result is encoded after f has returned, and must not change before
// that: see [Handler]. If JSON cannot hold the result (see [Do]), the call fails with code 500.
func Func[In, Out any](f func(context.Context, In) (Out, error)) Handler {
	if f == nil {
		return nil // Serve reports it.
	}
	return func(ctx context.Context, r *Request) ([]byte, error) {
		var in In
		if err := json.Unmarshal(r.Body, &in); err != nil {
			return nil, Fail(400, fmt.Sprintf("expected JSON of type %T: %v", in, err))
		}
		out, err := f(ctx, in)
		if err != nil {
			return nil, err
		}
		return exactjson.Marshal(out)
	}
}

// Do is like [Mesh.Call], but encodes the request value as JSON, and decodes the JSON
// response into a value of type Out. It sends nothing, and returns an error, if JSON cannot hold the
// request: if that contains a string that is not UTF-8, or a struct whose fields are all unexported.
func Do[Out any](ctx context.Context, m *Mesh, name string, in any, opts ...CallOption) (Out, error) {
	var out Out
	body, err := exactjson.Marshal(in)
	if err != nil {
		return out, fmt.Errorf("request to %q: %w", name, err)
	}
	answer, err := m.Call(ctx, name, body, opts...)
	if err != nil {
		return out, err
	}
	if err := json.Unmarshal(answer, &out); err != nil {
		return out, fmt.Errorf("response from %q: expected JSON of type %T: %w", name, out, err)
	}
	return out, nil
}
