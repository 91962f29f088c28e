package talk

import (
	"bytes"
	"context"
	"errors"
	"os"

	"github.com/zyremesh/go-zyre/internal/talk/photo"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// MaxPreview limits the size of a preview, in bytes.
	MaxPreview = 64 << 10
	// maxFetchForPreview limits the size of an original that is downloaded only to make its preview.
	maxFetchForPreview = 32 << 20
)

// ErrNoPreview means that an attachment is not an image that can be previewed.
var ErrNoPreview = errors.New("the file has no preview")

// jpegMagic starts every JPEG file.
var jpegMagic = []byte{0xff, 0xd8, 0xff}

// Preview returns a JPEG thumbnail of the attachment of the message with the given ID. It gets the
// thumbnail from the sender's chat if it can, and otherwise downloads the original. Results are
// cached in the store.
func (s *Seat) Preview(ctx context.Context, id string) ([]byte, error) {
	c := s.chat
	m, err := s.attachment(id)
	if err != nil {
		return nil, err
	}
	defer c.useFile(m.File.SHA256)()
	own := previewName(m.File, c.node.ID())
	if !c.files.exists(m.File.SHA256) && !c.files.exists(own) {
		// The digest cannot verify a preview. It is therefore accepted only from the sender, and cached under
		// the sender's ID, so that nobody can replace the preview of another's file.
		preview, err := c.files.cachedPreview(ctx, previewName(m.File, m.From.Node), func() ([]byte, error) {
			return c.requestPreview(ctx, m)
		})
		if err == nil || errors.Is(err, ErrNoPreview) {
			return preview, err
		}
		if m.File.Size > maxFetchForPreview {
			return nil, ErrNoPreview
		}
	}
	return c.files.cachedPreview(ctx, own, func() ([]byte, error) {
		if _, err := c.ensureStored(ctx, &download{Message: m}); err != nil {
			return nil, err
		}
		return c.makePreview(ctx, m.File)
	})
}

// previewName returns the name in the store of the preview that a node has made.
func previewName(file File, maker zyre.ID) string {
	return file.SHA256 + "." + maker.String() + previewSuffix
}

func (s *fileStore) exists(name string) bool {
	_, err := os.Stat(s.path(name))
	return err == nil
}

// cachedPreview returns the preview with a name, and calls get if it is not cached. An empty file records
// ErrNoPreview, so that a damaged image is not decoded again for each request.
func (s *fileStore) cachedPreview(ctx context.Context, name string, get func() ([]byte, error)) ([]byte, error) {
	release, err := s.claims.Lock(ctx, name)
	if err != nil {
		return nil, err
	}
	defer release()
	preview, err := os.ReadFile(s.path(name))
	if err != nil {
		if preview, err = get(); err != nil && !errors.Is(err, ErrNoPreview) {
			return nil, err
		}
		_ = s.savePreview(name, preview) // without space for the cache, the preview is still valid
	}
	if len(preview) == 0 {
		return nil, ErrNoPreview
	}
	return preview, nil
}

func (s *fileStore) savePreview(name string, preview []byte) error {
	if _, err := s.ensureDir(); err != nil {
		return err
	}
	space, err := s.reserve(s.path(name+partSuffix), int64(len(preview)), true)
	if err != nil {
		return err
	}
	defer space.release()
	if err := os.WriteFile(space.path, preview, 0o600); err != nil {
		return errors.Join(err, os.Remove(space.path))
	}
	return os.Rename(space.path, s.path(name))
}

// makePreview decodes a stored attachment.
func (c *Chat) makePreview(ctx context.Context, f File) ([]byte, error) {
	file, err := os.Open(c.files.path(f.SHA256))
	if err != nil {
		return nil, err
	}
	defer file.Close()
	preview, err := photo.Thumbnail(ctx, file, f.Size)
	if errors.Is(err, photo.ErrNoThumbnail) {
		return nil, ErrNoPreview
	}
	return preview, err
}

// requestPreview asks the sender of an attachment for its preview.
func (c *Chat) requestPreview(ctx context.Context, m Message) ([]byte, error) {
	if !c.SupportsOffers(m.From.Node) {
		return nil, ErrUnavailable
	}
	var preview []byte
	for piece, err := range c.requestFile(ctx, m.From.Node, fileRequest{SHA256: m.File.SHA256, Preview: true}) {
		if err != nil {
			return nil, err
		}
		if len(preview)+len(piece) > MaxPreview {
			return nil, ErrNoPreview
		}
		preview = append(preview, piece...)
	}
	if !bytes.HasPrefix(preview, jpegMagic) {
		return nil, ErrNoPreview
	}
	return preview, nil
}

// servePreview responds with the preview of a stored attachment, or with nothing if it has none.
func (c *Chat) servePreview(ctx context.Context, sum string) ([]byte, error) {
	defer c.useFile(sum)()
	info, err := os.Stat(c.files.path(sum))
	if err != nil {
		return nil, errNoFile
	}
	file := File{SHA256: sum, Size: info.Size()}
	preview, err := c.files.cachedPreview(ctx, previewName(file, c.node.ID()), func() ([]byte, error) {
		return c.makePreview(ctx, file)
	})
	if err != nil && !errors.Is(err, ErrNoPreview) {
		return nil, service.Fail(502, "this chat cannot read the file")
	}
	return preview, nil
}
