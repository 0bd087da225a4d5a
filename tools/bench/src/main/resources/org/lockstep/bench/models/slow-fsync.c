/*
 * Loaded with LD_PRELOAD: each fsync and fdatasync takes at least 5 ms, as on a network disk.
 *
 * If SLOW_FSYNC_FILE names a file, the number of milliseconds is read from it instead, and a change also affects the calls that
 * are waiting. A call that was delayed creates SLOW_FSYNC_WITNESS, which shows that the library has an effect.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static const long long MILLISECOND = 1000000, DEFAULT_MILLIS = 5, POLL_MILLIS = 20;

static long long now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000 * MILLISECOND + time.tv_nsec;
}

static long long delay(void) {
    const char *path = getenv("SLOW_FSYNC_FILE");
    if (path == NULL) return DEFAULT_MILLIS * MILLISECOND;
    char text[16] = {0};
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) return 0;
    ssize_t length = read(fd, text, sizeof text - 1);
    close(fd);
    return length > 0 ? atoll(text) * MILLISECOND : 0;
}

static int slowly(const char *name, int fd) {
    long long began = now();
    int (*real)(int) = (int (*)(int)) dlsym(RTLD_NEXT, name);
    int result = real(fd);
    int error = errno;

    const char *witness = getenv("SLOW_FSYNC_WITNESS");
    for (long long left; (left = began + delay() - now()) > 0;) {
        if (witness != NULL) {
            int created = open(witness, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
            if (created >= 0) close(created);
            witness = NULL;
        }
        nanosleep(&(struct timespec){0, left < POLL_MILLIS * MILLISECOND ? left : POLL_MILLIS * MILLISECOND}, NULL);
    }
    errno = error;
    return result;
}

int fsync(int fd) { return slowly("fsync", fd); }

int fdatasync(int fd) { return slowly("fdatasync", fd); }
