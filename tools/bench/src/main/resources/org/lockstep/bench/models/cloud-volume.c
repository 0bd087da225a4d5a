/*
 * A FUSE file that behaves like a default cloud volume, for use behind a loop device. Each request takes 0.6 ms. At most 3,000
 * requests of up to 256 KiB and 125 MiB pass per second, with a burst of 100 ms. A flush is free, as on a volume without a volatile
 * cache. The contents live in this process's memory. Compile with -DGIBIBYTES=N.
 */
#define FUSE_USE_VERSION 31
#define _FILE_OFFSET_BITS 64
#include <errno.h>
#include <fuse3/fuse.h>
#include <pthread.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>

static const size_t SIZE = (size_t) GIBIBYTES << 30, REQUEST_BYTES = 256 << 10;
static const double LATENCY_SECONDS = 0.0006, BURST_SECONDS = 0.1, REQUESTS_PER_SECOND = 3000, BYTES_PER_SECOND = 125 << 20;

static char *contents;
static double requests_due, bytes_due;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static double later(double a, double b) { return a > b ? a : b; }

static void wait_for_turn(size_t length) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    double now = time.tv_sec + time.tv_nsec / 1e9;
    size_t requests = (length + REQUEST_BYTES - 1) / REQUEST_BYTES;

    pthread_mutex_lock(&lock);
    requests_due = later(requests_due, now - BURST_SECONDS) + requests / REQUESTS_PER_SECOND;
    bytes_due = later(bytes_due, now - BURST_SECONDS) + length / BYTES_PER_SECOND;
    double done = later(now, later(requests_due, bytes_due)) + LATENCY_SECONDS;
    pthread_mutex_unlock(&lock);

    time = (struct timespec){(time_t) done, (long) ((done - (time_t) done) * 1e9)};
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL) == EINTR) {
    }
}

static void *start(struct fuse_conn_info *connection, struct fuse_config *config) {
    connection->max_background = connection->congestion_threshold = 128;
    config->attr_timeout = 3600;
    return NULL;
}

static int attributes(const char *path, struct stat *status, struct fuse_file_info *file) {
    *status = (struct stat){.st_mode = S_IFREG | 0600, .st_nlink = 1, .st_size = SIZE};
    return 0;
}

static int read_blocks(const char *path, char *to, size_t length, off_t offset, struct fuse_file_info *file) {
    if (offset + length > SIZE) return -EIO;
    wait_for_turn(length);
    memcpy(to, contents + offset, length);
    return length;
}

static int write_blocks(const char *path, const char *from, size_t length, off_t offset, struct fuse_file_info *file) {
    if (offset + length > SIZE) return -ENOSPC;
    memcpy(contents + offset, from, length);
    wait_for_turn(length);
    return length;
}

int main(int argc, char **argv) {
    contents = mmap(NULL, SIZE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (contents == MAP_FAILED) return 1;
    struct fuse_operations operations = {.init = start, .getattr = attributes, .read = read_blocks, .write = write_blocks};
    return fuse_main(argc, argv, &operations, NULL);
}
