// Package photo creates thumbnails, and removes location data from photos without re-encoding them.
//
// All input is untrusted. The work and memory that one file can cause are limited before allocation,
// and the work is at most proportional to its size.
//
// # Location data
//
// The package cleans JPEG, PNG, WebP, HEIC, AVIF, TIFF, MP4 and QuickTime files, including the previews
// and videos inside them, and XMP sidecar files. It treats each part of a file in one of four ways:
//
//   - It removes the coordinates and place names from EXIF, XMP, IPTC and the tags of a video.
//   - It erases vendors' private data that viewers do not need: maker notes, unknown JPEG segments,
//     unknown data after an image, and the unknown user data and padding of a video.
//   - It keeps captions and other data that may matter, but reports them if they mention coordinates.
//   - It reports what it can neither check nor erase: damaged metadata, the maker notes of a raw file,
//     and video tracks that may record a route.
//
// It also reports photos and videos in all other formats, unless they have no metadata, like a BMP image
// or a plain GIF. It does not look inside the frames of a video.
package photo
