package service

import (
	"context"
	"encoding/json"
	"fmt"
)

// Func returns a Handler that decodes the request from JSON, calls f, and encodes its result as JSON.
// A request that cannot be decoded into In fails with code 400. f can get the [Request] from
// [RequestOf]. f owns its input. Its result is encoded after f has returned, and must not change before
// that: see [Handler].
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
		return json.Marshal(out)
	}
}

// Do is like [Mesh.Call], but encodes the request value as JSON, and decodes the JSON
// response into a value of type Out.
func Do[Out any](ctx context.Context, m *Mesh, name string, in any, opts ...CallOption) (Out, error) {
	var out Out
	body, err := json.Marshal(in)
	if err != nil {
		return out, err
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
