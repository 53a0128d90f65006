/*
 * A slow disk for one process, loaded with LD_PRELOAD by compare-peaks.
 *
 * Each fsync, fdatasync and msync takes SLOW_DISK_MILLIS, plus the time for its bytes at SLOW_DISK_MIB
 * a second. The calls share one disk, so they take their turns. Reads and plain writes are not slowed.
 *
 * fsync and fdatasync pay for the dirty pages of their file (cachestat, Linux 6.5). msync, which flushes
 * both brokers' logs, pays for all that the process has dirtied and not yet paid for, up to the length
 * of its range. So a backlog costs the same if the kernel has written it back meanwhile.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { CACHESTAT = 451 };
static const int64_t SECOND = 1000000000;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int64_t busy_until; /* guarded by lock */
static uint64_t paid;      /* bytes; guarded by lock */

static uint64_t dirty_bytes(int fd) {
    struct { uint64_t offset, length; } range = {0, 0}; /* the whole file */
    struct { uint64_t cached, dirty, writeback, evicted, recently_evicted; } pages;
    if (syscall(CACHESTAT, fd, &range, &pages, 0) == 0) {
        return pages.dirty * getpagesize();
    }
    if (errno == ENOSYS) {
        fputs("the slow disk needs Linux 6.5 or newer\n", stderr);
        _exit(2);
    }
    return 0;
}

static uint64_t unpaid_bytes(void) {
    FILE *io = fopen("/proc/self/io", "re");
    char line[100];
    unsigned long dirtied = 0;
    while (io && fgets(line, sizeof line, io) && sscanf(line, "write_bytes: %lu", &dirtied) != 1) {
    }
    if (io) {
        fclose(io);
    }
    return dirtied > paid ? dirtied - paid : 0;
}

/* Returns when the disk will have written at most so many bytes; a time long past if there are none. */
static struct timespec book(uint64_t most) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    int64_t now = time.tv_sec * SECOND + time.tv_nsec;
    int64_t done = 0;
    pthread_mutex_lock(&lock);
    uint64_t unpaid = unpaid_bytes();
    uint64_t bytes = most < unpaid ? most : unpaid;
    if (bytes > 0) {
        double seconds = atof(getenv("SLOW_DISK_MILLIS")) / 1000
                + bytes / (atof(getenv("SLOW_DISK_MIB")) * 1024 * 1024);
        done = busy_until = (busy_until > now ? busy_until : now) + (int64_t) (seconds * SECOND);
        paid += bytes;
    }
    pthread_mutex_unlock(&lock);
    return (struct timespec) {done / SECOND, done % SECOND};
}

static int return_at(struct timespec done, long result) {
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &done, NULL) == EINTR) {
    }
    return (int) result;
}

int fsync(int fd) {
    struct timespec done = book(dirty_bytes(fd));
    return return_at(done, syscall(SYS_fsync, fd));
}

int fdatasync(int fd) {
    struct timespec done = book(dirty_bytes(fd));
    return return_at(done, syscall(SYS_fdatasync, fd));
}

int msync(void *address, size_t length, int flags) {
    struct timespec done = book(length);
    return return_at(done, syscall(SYS_msync, address, length, flags));
}
