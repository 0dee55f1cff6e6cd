// Loaded before the C library: every sync of the process fails while the file FAILING_SYNC is there.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/types.h>
#include <unistd.h>

static int failing(void) {
  const char *file = getenv("FAILING_SYNC");
  return file && access(file, F_OK) == 0;
}

#define SYNC(name, parameters, arguments)                     \
  int name parameters {                                       \
    int(*real) parameters = (int(*) parameters) dlsym(RTLD_NEXT, #name); \
    if (failing()) {                                          \
      errno = EIO;                                            \
      return -1;                                              \
    }                                                         \
    return real arguments;                                    \
  }

SYNC(fsync, (int file), (file))
SYNC(fdatasync, (int file), (file))
SYNC(msync, (void *address, size_t length, int flags), (address, length, flags))
SYNC(sync_file_range, (int file, off_t from, off_t bytes, unsigned flags), (file, from, bytes, flags))
