// A link with a delay, for scripts/bench.sh fetchers: link DEVICE MILLISECONDS
// Each IPv4 packet that enters the TUN device comes back after the delay, with its two addresses exchanged. So a
// connection to the far address reaches this machine, and TCP's windows behave as on a long link.
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { CAPACITY = 4096, SOURCE = 3, TARGET = 4 };

static struct packet { long due; ssize_t size; uint32_t words[16384]; } queue[CAPACITY];

static long now_ms(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

int main(int count, char **arguments) {
    if (count != 3) return 2;
    struct ifreq device = { .ifr_flags = IFF_TUN | IFF_NO_PI };
    strncpy(device.ifr_name, arguments[1], IFNAMSIZ - 1);
    int tun = open("/dev/net/tun", O_RDWR);
    if (ioctl(tun, TUNSETIFF, &device) < 0) { perror("link"); return 1; }
    for (long first = 0, end = 0, delay = atol(arguments[2]);;) {
        struct packet *oldest = &queue[first % CAPACITY], *next = &queue[end % CAPACITY];
        struct pollfd input = { tun, end - first < CAPACITY ? POLLIN : 0, 0 };
        long wait = first < end ? oldest->due - now_ms() : 1000;
        if (wait <= 0) {
            if (write(tun, oldest->words, oldest->size) < 0) perror("link");
            first++;
        } else if (poll(&input, 1, wait) > 0 && (next->size = read(tun, next->words, sizeof next->words)) > 0) {
            uint32_t source = next->words[SOURCE];
            next->words[SOURCE] = next->words[TARGET];
            next->words[TARGET] = source;
            next->due = now_ms() + delay;
            end++;
        }
    }
}
