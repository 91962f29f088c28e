"""Mounts the directory argv[1] at argv[2] as a disk that stores and lists names in decomposed Unicode."""
import os
import sys
import unicodedata

import fusepy

STAT = "st_mode st_ino st_nlink st_uid st_gid st_size st_blocks".split()
TIMES = "st_atime st_mtime st_ctime".split()
STATFS = "f_bsize f_frsize f_blocks f_bfree f_bavail f_files f_ffree f_namemax".split()


def stored(path):
    return sys.argv[1] + unicodedata.normalize("NFD", path)


def on_path(call):
    return staticmethod(lambda path, *args: call(stored(path), *args))


class Disk(fusepy.Operations):
    use_ns = True

    chmod = on_path(os.chmod)
    chown = on_path(os.lchown)
    mkdir = on_path(os.mkdir)
    readlink = on_path(os.readlink)
    rmdir = on_path(os.rmdir)
    unlink = on_path(os.unlink)

    def init(self, path):
        os.umask(0)  # The kernel has applied that of the caller.

    def getattr(self, path, fd=None):
        info = os.fstat(fd) if fd else os.lstat(stored(path))
        return {key: getattr(info, key + "_ns" if key in TIMES else key) for key in STAT + TIMES}

    def statfs(self, path):
        info = os.statvfs(sys.argv[1])
        return {key: getattr(info, key) for key in STATFS}

    def readdir(self, path, fd):
        return os.listdir(stored(path))

    def rename(self, old, new):
        os.rename(stored(old), stored(new))

    def symlink(self, path, target):
        os.symlink(target, stored(path))

    def utimens(self, path, times=None):
        os.utime(stored(path), ns=times, follow_symlinks=False)

    def truncate(self, path, size, fd=None):
        os.truncate(stored(path), size)

    def create(self, path, mode):
        return os.open(stored(path), os.O_RDWR | os.O_CREAT, mode)

    def open(self, path, flags):
        return os.open(stored(path), flags & os.O_ACCMODE)

    def read(self, path, size, offset, fd):
        return os.pread(fd, size, offset)

    def write(self, path, data, offset, fd):
        return os.pwrite(fd, data, offset)

    def release(self, path, fd):
        os.close(fd)


# The kernel must cache nothing, because it takes the spellings of a name for different entries.
fusepy.FUSE(Disk(), sys.argv[2], foreground=True, nothreads=True, use_ino=True, big_writes=True,
            entry_timeout=0, attr_timeout=0)
