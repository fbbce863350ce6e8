// The least that any broker does with a batch: receive it, compute its CRC-32C, append it to a file, and respond.
//   least FILE BATCH-BYTES MEGABYTES [fsync]
// A child process keeps five batches in flight over loopback. Prints the figures of the receiver as JSON.
#include "common.h"

int main(int argc, char **argv) {
  long bytes = argc > 3 ? atol(argv[2]) : 0, count = bytes > 0 ? atof(argv[3]) * 1e6 / bytes : 0;
  if (count < 1) {
    fputs("usage: least FILE BATCH-BYTES MEGABYTES [fsync]\n", stderr);
    return 2;
  }

  void *batch = malloc(bytes);
  double *syncs = calloc(count, sizeof(double));
  REQUIRE(batch && syncs);
  memset(batch, 'k', bytes);
  int producer, peer, file = open(argv[1], O_WRONLY | O_CREAT | O_EXCL, 0600);
  REQUIRE(file >= 0);
  connect_pair(&producer, &peer);
  pid_t child = fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    produce(producer, batch, bytes, count);
    return 0;
  }

  double start = seconds(CLOCK_MONOTONIC), cpu = seconds(CLOCK_PROCESS_CPUTIME_ID);
  for (long i = 0; i < count; i++) {
    REQUIRE(recv(peer, batch, bytes, MSG_WAITALL) == bytes);
    uint32_t response = checksum(batch, bytes);
    REQUIRE(write(file, batch, bytes) == bytes);
    if (argc > 4) {
      double before = seconds(CLOCK_MONOTONIC);
      REQUIRE(fsync(file) == 0);
      syncs[i] = seconds(CLOCK_MONOTONIC) - before;
    }
    REQUIRE(send(peer, &response, sizeof response, 0) == sizeof response);
  }

  double elapsed = seconds(CLOCK_MONOTONIC) - start, gigabytes = count * bytes / 1e9;
  cpu = seconds(CLOCK_PROCESS_CPUTIME_ID) - cpu;
  qsort(syncs, count, sizeof(double), compare);
  printf("{\"mb_s\":%.3f,\"cpu_s_per_gb\":%.3f,\"ack_p50_ms\":%.3f,\"ack_p99_ms\":%.3f}\n", gigabytes * 1e3 / elapsed,
         cpu / gigabytes, syncs[count / 2] * 1e3, syncs[count * 99 / 100] * 1e3);
  wait(NULL);
  return unlink(argv[1]) != 0;
}
