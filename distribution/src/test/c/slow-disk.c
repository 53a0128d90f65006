/*
 * A slow disk for one process, loaded with LD_PRELOAD by bin/compare-peaks.
 *
 * Each fsync, fdatasync and msync takes SLOW_DISK_MILLIS, plus the time for its dirty pages at
 * SLOW_DISK_MIB a second. The calls share one disk, so they take their turns. The kernel counts the
 * dirty pages (cachestat, Linux 6.5), so a broker pays for what it wrote, not for the range it names.
 * Reads, and what the kernel writes back by itself, keep the speed of the real disk.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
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

/* A length of 0 means the whole file. */
static uint64_t dirty_bytes(int fd, uint64_t offset, uint64_t length) {
    struct { uint64_t offset, length; } range = {offset, length};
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

static uint64_t dirty_bytes_of_map(uintptr_t address, size_t length) {
    FILE *maps = fopen("/proc/self/maps", "re");
    char line[4400], path[4096];
    unsigned long start, end, offset;
    uint64_t bytes = 0;
    while (maps && fgets(line, sizeof line, maps)) {
        int fields = sscanf(line, "%lx-%lx %*s %lx %*s %*s %4095[^\n]", &start, &end, &offset, path);
        if (fields == 4 && start <= address && address < end) {
            int fd = open(path, O_RDONLY | O_CLOEXEC);
            bytes = dirty_bytes(fd, offset + address - start, length);
            close(fd);
            break;
        }
    }
    if (maps) {
        fclose(maps);
    }
    return bytes;
}

/* Returns when the disk will have written these bytes. */
static struct timespec book(uint64_t bytes) {
    double seconds = atof(getenv("SLOW_DISK_MILLIS")) / 1000
            + bytes / (atof(getenv("SLOW_DISK_MIB")) * 1024 * 1024);
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    int64_t now = time.tv_sec * SECOND + time.tv_nsec;
    pthread_mutex_lock(&lock);
    int64_t done = (busy_until > now ? busy_until : now) + (bytes ? (int64_t) (seconds * SECOND) : 0);
    busy_until = done;
    pthread_mutex_unlock(&lock);
    return (struct timespec) {bytes ? done / SECOND : 0, done % SECOND};
}

static int return_at(struct timespec done, long result) {
    while (clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &done, NULL) == EINTR) {
    }
    return (int) result;
}

int fsync(int fd) {
    struct timespec done = book(dirty_bytes(fd, 0, 0));
    return return_at(done, syscall(SYS_fsync, fd));
}

int fdatasync(int fd) {
    struct timespec done = book(dirty_bytes(fd, 0, 0));
    return return_at(done, syscall(SYS_fdatasync, fd));
}

int msync(void *address, size_t length, int flags) {
    struct timespec done = book(dirty_bytes_of_map((uintptr_t) address, length));
    return return_at(done, syscall(SYS_msync, address, length, flags));
}
