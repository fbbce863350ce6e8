// The parts that the programs of this directory share.
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#ifdef __aarch64__
#include <arm_acle.h>
#define CRC __crc32cd
#else
#include <nmmintrin.h>
#define CRC _mm_crc32_u64
#endif

#define REQUIRE(condition) do { if (!(condition)) { perror(#condition); exit(1); } } while (0)
#ifndef IN_FLIGHT
#define IN_FLIGHT 5
#endif

static double seconds(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec + now.tv_nsec / 1e9;
}

static int without_delay(int peer) {
  REQUIRE(setsockopt(peer, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)) == 0);
  return peer;
}

// Three lanes hide the latency of the instruction. Joining them properly would add only a constant.
static uint32_t checksum(const uint64_t *words, long bytes) {
  uint64_t a = 0, b = 0, c = 0;
  for (long lane = bytes / 24, i = 0; i < lane; i++) {
    a = CRC(a, words[i]);
    b = CRC(b, words[lane + i]);
    c = CRC(c, words[2 * lane + i]);
  }
  return a ^ b ^ c;
}

// Connects two sockets over loopback.
static void connect_pair(int *one, int *other) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  REQUIRE(bind(listener, (struct sockaddr *)&address, sizeof address) == 0 && listen(listener, 1) == 0);
  REQUIRE(getsockname(listener, (struct sockaddr *)&address, &(socklen_t){sizeof address}) == 0);
  *one = without_delay(socket(AF_INET, SOCK_STREAM, 0));
  REQUIRE(connect(*one, (struct sockaddr *)&address, sizeof address) == 0);
  *other = without_delay(accept(listener, NULL, NULL));
  close(listener);
}

static void produce(int peer, void *batch, long bytes, long count) {
  for (long i = 0; i < count + IN_FLIGHT; i++) {
    uint32_t response;
    if (i >= IN_FLIGHT) REQUIRE(recv(peer, &response, sizeof response, MSG_WAITALL) == sizeof response);
    if (i < count) REQUIRE(send(peer, batch, bytes, 0) == bytes);
  }
}

static int compare(const void *a, const void *b) {
  return (*(double *)a > *(double *)b) - (*(double *)a < *(double *)b);
}
