// Preloaded into a JVM, this adds the seconds in the file $SHIFT_FILE to both of its clocks, also while it runs.
// Threads that already wait for a time notice the change too.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

// A condition does not reveal its clock, but only the wall clock has such high values.
#define WALL_SECONDS_MIN 1000000000

static const volatile int64_t *shift;
static __typeof__(clock_gettime) *real_time;
static __typeof__(pthread_cond_timedwait) *real_wait;

__attribute__((constructor)) static void begin(void) {
    real_time = dlsym(RTLD_NEXT, "clock_gettime");
    real_wait = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2"); // x86 also has an older one
    if (!real_wait) real_wait = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
    int file = open(getenv("SHIFT_FILE") ?: "", O_RDONLY);
    shift = mmap(nullptr, sizeof *shift, PROT_READ, MAP_SHARED, file, 0);
    if (shift == MAP_FAILED) {
        perror("SHIFT_FILE");
        exit(1);
    }
    close(file);
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    int result = real_time(clock, now);
    if (clock == CLOCK_REALTIME || clock == CLOCK_MONOTONIC) now->tv_sec += *shift;
    return result;
}

// Ends a long wait after a second, as a spurious wakeup. The caller then waits again, with the current shift.
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *until) {
    struct timespec end = {until->tv_sec - *shift, until->tv_nsec}, soon;
    real_time(until->tv_sec > WALL_SECONDS_MIN ? CLOCK_REALTIME : CLOCK_MONOTONIC, &soon);
    soon.tv_sec++;
    if (end.tv_sec <= soon.tv_sec) return real_wait(condition, mutex, &end);
    int result = real_wait(condition, mutex, &soon);
    return result == ETIMEDOUT ? 0 : result;
}
