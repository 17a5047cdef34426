// Injects disk faults below the JVM (Linux). Build: cc -shared -fPIC -O2 -o stall.so stall.c -ldl
//
// Preload it into a store. While the file $STALL_FLAG exists, I/O below $STALL_DIR is affected as the file says:
//   hang    writes and syncs block        all     reads block too
//   N       each sync takes N ms longer   read    only reads of SST files block
//   read N  each read of an SST file takes N ms longer
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum operation { READ, WRITE, SYNC };

static void stall(int fd, enum operation operation) {
  const char *flag = getenv("STALL_FLAG"), *dir = getenv("STALL_DIR");
  if (!flag || !dir) return;
  char link[64], path[1024] = {0}, mode[32] = {0};
  int file = open(flag, O_RDONLY);
  if (file < 0) return;
  ssize_t length = read(file, mode, sizeof mode - 1);
  close(file);
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  if (length <= 0 || readlink(link, path, sizeof path - 1) < 0 || strncmp(path, dir, strlen(dir))) return;

  int reads = !strncmp(mode, "read", 4);
  int millis = atoi(reads ? mode + 4 : mode);
  int affected = reads    ? operation == READ && strstr(path, ".sst")
                 : millis ? operation == SYNC
                          : operation != READ || !strncmp(mode, "all", 3);
  if (affected && millis) usleep(millis * 1000);
  while (affected && !millis && !access(flag, F_OK)) usleep(20000);
}

#define WRAP(type, name, operation, parameters, arguments) \
  type name parameters {                                   \
    static type(*next) parameters;                         \
    if (!next) next = dlsym(RTLD_NEXT, #name);             \
    stall(fd, operation);                                  \
    return next arguments;                                 \
  }

WRAP(int, fsync, SYNC, (int fd), (fd))
WRAP(int, fdatasync, SYNC, (int fd), (fd))
WRAP(ssize_t, write, WRITE, (int fd, const void *b, size_t n), (fd, b, n))
WRAP(ssize_t, pwrite, WRITE, (int fd, const void *b, size_t n, off_t o), (fd, b, n, o))
WRAP(ssize_t, pwrite64, WRITE, (int fd, const void *b, size_t n, off64_t o), (fd, b, n, o))
WRAP(ssize_t, pread, READ, (int fd, void *b, size_t n, off_t o), (fd, b, n, o))
WRAP(ssize_t, pread64, READ, (int fd, void *b, size_t n, off64_t o), (fd, b, n, o))
