// A volume of a cloud, for scripts/bench.sh report cloud: disk FILE MEGABYTES
// It mounts memory over FILE with FUSE, for a loop device. Reads and writes wait in one queue, which passes 125 MB or
// 3,000 operations a second.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { BYTES_PER_US = 125, OPERATION_US = 333, MAX_BYTES = 256 * 1024, MAX_CREDIT_US = 10000 };

static int device;
static struct { struct fuse_in_header header; struct fuse_write_in io; char bytes[MAX_BYTES + 4096]; } request;

// The credit makes up for the time in which this process had no core.
static void occupy(long bytes) {
    static long done_us;
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    long now_us = now.tv_sec * 1000000 + now.tv_nsec / 1000;
    if (done_us < now_us - MAX_CREDIT_US) done_us = now_us - MAX_CREDIT_US;
    done_us += bytes > BYTES_PER_US * OPERATION_US ? bytes / BYTES_PER_US : OPERATION_US;
    if (done_us > now_us) usleep(done_us - now_us);
}

static void reply(void *body, size_t size) {
    struct fuse_out_header header = { .len = sizeof header + size, .unique = request.header.unique };
    if (writev(device, (struct iovec[]) { { &header, sizeof header }, { body, size } }, 2) < 0) perror("disk");
}

static void refuse(void) {
    struct fuse_out_header header = { .len = sizeof header, .error = -ENOSYS, .unique = request.header.unique };
    if (write(device, &header, sizeof header) < 0) perror("disk");
}

static void serve(char *content, size_t size) {
    switch (request.header.opcode) {
    case FUSE_READ: // begins with the same fields as a write
        occupy(request.io.size);
        reply(content + request.io.offset, request.io.size);
        break;
    case FUSE_WRITE:
        occupy(request.io.size);
        memcpy(content + request.io.offset, request.bytes, request.io.size);
        reply(&(struct fuse_write_out) { .size = request.io.size }, sizeof(struct fuse_write_out));
        break;
    case FUSE_INIT:
        reply(&(struct fuse_init_out) {
            .major = FUSE_KERNEL_VERSION, .minor = 28, .flags = FUSE_ASYNC_DIO | FUSE_BIG_WRITES | FUSE_MAX_PAGES,
            .max_write = MAX_BYTES, .max_pages = MAX_BYTES / 4096 }, sizeof(struct fuse_init_out));
        break;
    case FUSE_GETATTR:
        reply(&(struct fuse_attr_out) { .attr_valid = 86400, .attr = { .size = size, .mode = S_IFREG | S_IRWXU } },
            sizeof(struct fuse_attr_out));
        break;
    case FUSE_OPEN:
        reply(&(struct fuse_open_out) { .open_flags = FOPEN_DIRECT_IO }, sizeof(struct fuse_open_out));
        break;
    case FUSE_FORGET:
    case FUSE_INTERRUPT:
        break;
    default:
        refuse();
    }
}

int main(int count, char **arguments) {
    if (count != 3) return 2;
    size_t size = atol(arguments[2]) << 20;
    char *content = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    char options[100];
    device = open("/dev/fuse", O_RDWR);
    snprintf(options, sizeof options, "fd=%d,rootmode=%o,user_id=0,group_id=0,allow_other", device, S_IFREG);

    // As the last user of the later mounts, this process would wait for itself when it is killed.
    if (content == MAP_FAILED || mount("disk", arguments[1], "fuse", 0, options) < 0 || unshare(CLONE_NEWNS) < 0) {
        perror("disk");
        return 1;
    }
    madvise(content, size, MADV_HUGEPAGE);
    while (read(device, &request, sizeof request) > 0) serve(content, size);
}
