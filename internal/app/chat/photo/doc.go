// Package photo creates thumbnails, and removes location data from photos without re-encoding them.
//
// All input is untrusted. The work and memory that one file can cause are limited before allocation.
//
// # Location data
//
// The package removes EXIF GPS data, XMP coordinates and place names, and the location tag of
// videos. The supported formats are JPEG (including motion photos), PNG, WebP, HEIC, AVIF, TIFF,
// most raw formats based on TIFF, MP4 and QuickTime. Canon CR3 files, the raw formats of Fujifilm,
// Olympus and Panasonic, BigTIFF, JPEG XL and videos with a GPS track are unsupported.
package photo
