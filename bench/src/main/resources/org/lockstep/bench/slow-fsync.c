/* Loaded with LD_PRELOAD: each fsync and fdatasync takes at least 5 ms, as on a network disk. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <time.h>

enum { DELAY_NANOS = 5000000, SECOND_NANOS = 1000000000 };

static int slowly(const char *name, int fd) {
    struct timespec end;
    clock_gettime(CLOCK_MONOTONIC, &end);
    end.tv_nsec += DELAY_NANOS;
    end.tv_sec += end.tv_nsec / SECOND_NANOS;
    end.tv_nsec %= SECOND_NANOS;

    int (*real)(int) = (int (*)(int)) dlsym(RTLD_NEXT, name);
    int result = real(fd);
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &end, NULL) == EINTR) {
    }
    return result;
}

int fsync(int fd) { return slowly("fsync", fd); }

int fdatasync(int fd) { return slowly("fdatasync", fd); }
