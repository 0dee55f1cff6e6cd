/*
 * A preload library that journals the writes and syncs of a process in one directory, so that
 * UnsyncedWrites.java can later roll back the data that a power loss could have lost. Syncs are only
 * recorded and not performed, which saves time.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

/* A journal record. It is followed by `kept` bytes: the overwritten data, or the path for UNLINK. */
struct record {
  int64_t kind, inode, offset, length, size, kept;
};

enum { WRITE = 1, SYNC = 2, SYNC_DIRECTORY = 3, UNLINK = 4, REPLACE = 5 };

static const char *directory;
static const char *journal_name;
static int journal = -1;
static int64_t graves;
static pthread_mutex_t turn = PTHREAD_MUTEX_INITIALIZER;

__attribute__((constructor)) static void begin(void) {
  directory = getenv("UNSYNCED_DIRECTORY");
  journal_name = getenv("UNSYNCED_JOURNAL");
  if (directory && journal_name)
    journal = syscall(SYS_openat, AT_FDCWD, journal_name, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
}

static int is_watched_name(const char *name) {
  return journal >= 0 && strncmp(name, directory, strlen(directory)) == 0;
}

static int is_watched(int fd, struct stat *found) {
  char link[40], name[PATH_MAX];
  if (journal < 0 || fd == journal || fstat(fd, found) != 0) return 0;
  if (!S_ISREG(found->st_mode) && !S_ISDIR(found->st_mode)) return 0;
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, name, sizeof name - 1);
  if (length < 0) return 0;
  name[length] = 0;
  return is_watched_name(name);
}

static void note(struct record what, const void *kept) {
  struct iovec parts[2] = {{&what, sizeof what}, {(void *)kept, what.kept}};
  if (syscall(SYS_writev, journal, parts, what.kept ? 2 : 1) < 0) abort();
}

/* Journals the data that a write of `length` bytes at `offset` is about to overwrite. */
static void keep(int fd, struct stat *file, off_t offset, off_t length) {
  int64_t kept = offset >= file->st_size ? 0 : file->st_size - offset < length ? file->st_size - offset : length;
  char *old = kept ? malloc(kept) : NULL;
  if (kept) {
    char link[40];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    int reading = syscall(SYS_openat, AT_FDCWD, link, O_RDONLY | O_CLOEXEC, 0);
    if (reading < 0 || syscall(SYS_pread64, reading, old, kept, offset) != kept) abort();
    close(reading);
  }
  note((struct record){WRITE, file->st_ino, offset, length, file->st_size, kept}, old);
  free(old);
}

/* Journals a write and then performs it. A negative offset means the current file position. */
#define NOTED(fd, offset, length, call)                                              \
  struct stat file;                                                                  \
  if (!is_watched(fd, &file)) return call;                                           \
  pthread_mutex_lock(&turn);                                                         \
  fstat(fd, &file);                                                                  \
  off_t at = offset;                                                                 \
  if (at < 0) at = fcntl(fd, F_GETFL) & O_APPEND ? file.st_size : lseek(fd, 0, SEEK_CUR); \
  keep(fd, &file, at, length);                                                       \
  long result = call;                                                                \
  pthread_mutex_unlock(&turn);                                                       \
  return result;

static off_t sum(const struct iovec *parts, int count) {
  off_t length = 0;
  for (int i = 0; i < count; i++) length += parts[i].iov_len;
  return length;
}

ssize_t write(int fd, const void *from, size_t length) {
  NOTED(fd, -1, length, syscall(SYS_write, fd, from, length))
}
ssize_t writev(int fd, const struct iovec *parts, int count) {
  NOTED(fd, -1, sum(parts, count), syscall(SYS_writev, fd, parts, count))
}
ssize_t pwrite64(int fd, const void *from, size_t length, off64_t offset) {
  NOTED(fd, offset, length, syscall(SYS_pwrite64, fd, from, length, offset))
}
ssize_t pwrite(int fd, const void *from, size_t length, off_t offset) {
  return pwrite64(fd, from, length, offset);
}
ssize_t pwritev64(int fd, const struct iovec *parts, int count, off64_t offset) {
  NOTED(fd, offset, sum(parts, count), syscall(SYS_pwritev, fd, parts, count, offset, 0))
}
ssize_t pwritev(int fd, const struct iovec *parts, int count, off_t offset) {
  return pwritev64(fd, parts, count, offset);
}

/* A resize is journaled as a write to the range between the old and the new size. */
int ftruncate64(int fd, off64_t size) {
  NOTED(fd, size < file.st_size ? size : file.st_size, labs(size - file.st_size), syscall(SYS_ftruncate, fd, size))
}
int ftruncate(int fd, off_t size) { return ftruncate64(fd, size); }

int fsync(int fd) {
  struct stat file;
  if (is_watched(fd, &file)) {
    pthread_mutex_lock(&turn);
    note((struct record){S_ISDIR(file.st_mode) ? SYNC_DIRECTORY : SYNC, file.st_ino, 0, 0, 0, 0}, NULL);
    pthread_mutex_unlock(&turn);
  }
  return 0;
}
int fdatasync(int fd) { return fsync(fd); }
int sync_file_range(int fd, off64_t offset, off64_t length, unsigned flags) { return 0; }

/* Moves the file aside instead of deleting it, because the deletion may be rolled back. */
int unlink(const char *name) {
  char path[PATH_MAX], grave[PATH_MAX];
  struct stat file;
  if (journal < 0 || !realpath(name, path) || !is_watched_name(path) || lstat(name, &file) != 0)
    return syscall(SYS_unlinkat, AT_FDCWD, name, 0);
  pthread_mutex_lock(&turn);
  int64_t number = graves++;
  snprintf(grave, sizeof grave, "%s.%ld", journal_name, (long)number);
  note((struct record){UNLINK, file.st_ino, number, 0, 0, strlen(path)}, path);
  int result = syscall(SYS_renameat, AT_FDCWD, name, AT_FDCWD, grave);
  pthread_mutex_unlock(&turn);
  return result;
}

/* Journals the replacement of the target, because another file may reuse its inode number. */
int rename(const char *from, const char *to) {
  char path[PATH_MAX];
  struct stat file;
  if (journal < 0 || !realpath(from, path) || !is_watched_name(path) || lstat(to, &file) != 0)
    return syscall(SYS_renameat, AT_FDCWD, from, AT_FDCWD, to);
  pthread_mutex_lock(&turn);
  note((struct record){REPLACE, file.st_ino, 0, 0, 0, 0}, NULL);
  int result = syscall(SYS_renameat, AT_FDCWD, from, AT_FDCWD, to);
  pthread_mutex_unlock(&turn);
  return result;
}
