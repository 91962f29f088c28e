package attachments

import (
	"context"
	"errors"
	"os"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/photo"
	"github.com/zyremesh/go-zyre/zyre"
)

// ErrNoPreview means that an attachment is not an image that can be previewed.
var ErrNoPreview = errors.New("the file has no preview")

// PreviewName returns the name in the store of the preview that a node has made.
func PreviewName(file model.File, maker zyre.ID) string {
	return file.SHA256 + "." + maker.String() + previewSuffix
}

// CachedPreview returns the preview with a name, and calls get if it is not cached. An empty file records
// ErrNoPreview, so that a damaged image is not decoded again for each request.
func (s *Store) CachedPreview(ctx context.Context, name string, get func() ([]byte, error)) ([]byte, error) {
	release, err := s.claims.Lock(ctx, name)
	if err != nil {
		return nil, err
	}
	defer release()
	preview, err := os.ReadFile(s.Path(name))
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

func (s *Store) savePreview(name string, preview []byte) error {
	if _, err := s.ensureDir(); err != nil {
		return err
	}
	space, err := s.reserve(&reservation{path: s.Path(name + partSuffix), size: int64(len(preview)), counted: true})
	if err != nil {
		return err
	}
	defer space.release()
	if err := disk.OS.WriteFile(space.path, preview, 0o600); err != nil {
		return errors.Join(err, disk.OS.Remove(space.path))
	}
	return disk.OS.Rename(space.path, s.Path(name))
}

// MakePreview decodes a stored attachment.
func (s *Store) MakePreview(ctx context.Context, f model.File) ([]byte, error) {
	file, err := os.Open(s.Path(f.SHA256))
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
