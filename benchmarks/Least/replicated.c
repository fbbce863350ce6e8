// The least that three brokers do with acks=all. Each leads two partitions, with a replica on the two others. Every
// replica receives a batch, computes its CRC-32C and appends it. A leader sends from the buffer that it received into.
//   replicated FILE BATCH-BYTES MEGABYTES [BATCHES-PER-SECOND] [fsync]
// A producer for each leader has up to five batches in flight. Prints the figures of the three brokers as JSON. For Linux.
// The compiler's -DIN_FLIGHT=N and -DPARTITIONS=N change the five and the two.
#define _GNU_SOURCE
#include "common.h"
#include <poll.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/uio.h>

#ifndef PARTITIONS
#define PARTITIONS 2
#endif
enum { NODES = 3, FOLLOWERS = NODES - 1, SOCKETS = 1 + FOLLOWERS };

// The replicas of one leader's partitions on one node. Positions count the bytes of the producer's stream.
struct replica {
  int source, files[PARTITIONS], follower_count, followers[FOLLOWERS];
  long start, received, stored, acknowledged, sent[FOLLOWERS], confirmed[FOLLOWERS];
  char *buffer; // a ring whose first byte is at `start`
};

static long bytes, count;
static int durable;
static volatile uint32_t crc;

static long smaller(long a, long b) { return a < b ? a : b; }
static long ring_offset(struct replica *r, long position) { return (position - r->start) % (IN_FLIGHT * bytes); }
static long ring_rest(struct replica *r, long position) { return IN_FLIGHT * bytes - ring_offset(r, position); }
static long complete(struct replica *r) { return r->received - r->received % bytes; }

static void forward(struct replica *r) {
  for (int i = 0; i < r->follower_count; i++) {
    for (long sent = 1; sent > 0 && r->sent[i] < complete(r); r->sent[i] += sent > 0 ? sent : 0) {
      long length = smaller(complete(r) - r->sent[i], ring_rest(r, r->sent[i]));
      sent = send(r->followers[i], r->buffer + ring_offset(r, r->sent[i]), length, MSG_DONTWAIT);
    }
  }
}

static void store(struct replica *r) {
  struct iovec parts[PARTITIONS][IN_FLIGHT];
  int counts[PARTITIONS] = {0};
  for (; r->stored < complete(r); r->stored += bytes) {
    int p = r->stored / bytes % PARTITIONS;
    char *batch = r->buffer + ring_offset(r, r->stored);
    crc = checksum((uint64_t *)batch, bytes);
    parts[p][counts[p]++] = (struct iovec){batch, bytes};
  }
  for (int p = 0; p < PARTITIONS; p++) REQUIRE(!counts[p] || writev(r->files[p], parts[p], counts[p]) == counts[p] * bytes);
  forward(r);
  if (!durable) return;
  int written = 0;
  for (int p = 0; p < PARTITIONS; p++) written += counts[p] > 0;
  if (written > 4) { // one flush of the file system is cheaper; the fsync then empties the disk's cache
    REQUIRE(syncfs(r->files[0]) == 0 && fsync(r->files[0]) == 0);
    return;
  }
  for (int p = 0; p < PARTITIONS; p++) if (counts[p]) sync_file_range(r->files[p], 0, 0, SYNC_FILE_RANGE_WRITE); // all at once
  for (int p = 0; p < PARTITIONS; p++) REQUIRE(!counts[p] || fsync(r->files[p]) == 0);
}

// A response is four bytes for each batch.
static void step(struct replica *r, struct pollfd *events) {
  uint32_t responses[IN_FLIGHT] = {0};
  for (int i = 0; i < r->follower_count; i++) {
    if (!(events[1 + i].revents & POLLIN)) continue;
    long length = recv(r->followers[i], responses, sizeof responses, 0);
    REQUIRE(length > 0 && length % sizeof *responses == 0);
    r->confirmed[i] += length / sizeof *responses * bytes;
  }
  if (events[0].revents & POLLIN) {
    if (r->acknowledged == r->received) r->start = r->received; // the first bytes are still in the CPU's cache
    long length = recv(r->source, r->buffer + ring_offset(r, r->received), ring_rest(r, r->received), 0);
    REQUIRE(length > 0);
    r->received += length;
  }
  store(r);
  long end = r->stored;
  for (int i = 0; i < r->follower_count; i++) end = smaller(end, r->confirmed[i]);
  long length = (end - r->acknowledged) / bytes * sizeof *responses;
  REQUIRE(!length || send(r->source, responses, length, 0) == length);
  r->acknowledged = end;
}

static void serve(struct replica *replicas, int n) {
  struct pollfd events[NODES][SOCKETS];
  for (int busy = 1; busy;) {
    for (int k = 0; k < n; k++) {
      struct replica *r = &replicas[k];
      events[k][0] = (struct pollfd){r->source, POLLIN, 0};
      for (int i = 0; i < FOLLOWERS; i++) {
        short output = r->sent[i] < complete(r) ? POLLOUT : 0;
        events[k][1 + i] = (struct pollfd){i < r->follower_count ? r->followers[i] : -1, POLLIN | output, 0};
      }
    }
    REQUIRE(poll(events[0], n * SOCKETS, -1) > 0);
    busy = 0;
    for (int k = 0; k < n; k++) {
      step(&replicas[k], events[k]);
      busy |= replicas[k].acknowledged < count * bytes;
    }
  }
}

// A latency counts from the time when the batch was due.
static void produce_on_time(int peer, void *batch, double start, double interval, double *latencies) {
  for (long sent = 0, done = 0; done < count;) {
    int may_send = sent < count && sent - done < IN_FLIGHT;
    double wait = may_send ? start + sent * interval - seconds(CLOCK_MONOTONIC) : 1;
    struct timespec timeout = {.tv_nsec = wait > 0 ? smaller(wait * 1e9, 1e8) : 0};
    uint32_t response;
    if (ppoll(&(struct pollfd){peer, POLLIN, 0}, 1, &timeout, NULL) > 0) {
      REQUIRE(recv(peer, &response, sizeof response, MSG_WAITALL) == sizeof response);
      latencies[done] = seconds(CLOCK_MONOTONIC) - start - done * interval;
      done++;
    } else if (wait <= 0) {
      REQUIRE(send(peer, batch, bytes, 0) == bytes);
      sent++;
    }
  }
}

static void open_files(struct replica *r, const char *path) {
  REQUIRE(r->buffer = malloc(IN_FLIGHT * bytes));
  for (int p = 0; p < PARTITIONS; p++) {
    REQUIRE((r->files[p] = open(path, O_WRONLY | O_CREAT | O_EXCL, 0600)) >= 0 && unlink(path) == 0);
  }
}

int main(int argc, char **argv) {
  bytes = argc > 3 ? atol(argv[2]) : 0, count = bytes > 0 ? atof(argv[3]) * 1e6 / bytes / NODES : 0;
  double rate = argc > 4 ? atof(argv[4]) : 0;
  durable = strcmp(argv[argc - 1], "fsync") == 0;
  if (count < 1) {
    fputs("usage: replicated FILE BATCH-BYTES MEGABYTES [BATCHES-PER-SECOND] [fsync]\n", stderr);
    return 2;
  }

  static struct replica replicas[NODES][NODES]; // by node, then by leader
  int producers[NODES];
  for (int leader = 0; leader < NODES; leader++) {
    struct replica *r = &replicas[leader][leader];
    connect_pair(&producers[leader], &r->source);
    for (int node = 0; node < NODES; node++) {
      open_files(&replicas[node][leader], argv[1]);
      if (node != leader) connect_pair(&r->followers[r->follower_count++], &replicas[node][leader].source);
    }
  }

  // One thread for each node is the cheapest. With flushes each replica has its own, so that none waits for another.
  int share = durable ? 1 : NODES, servers = NODES * NODES / share;
  pid_t children[NODES * NODES + NODES];
  long total = NODES * count;
  double *latencies = mmap(NULL, total * sizeof(double), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  REQUIRE(latencies != MAP_FAILED);
  double start = seconds(CLOCK_MONOTONIC), cpu = 0, gigabytes = total * bytes / 1e9;
  for (int i = 0; i < servers + NODES; i++) {
    REQUIRE((children[i] = fork()) >= 0);
    if (children[i] > 0) continue;
    int leader = i - servers;
    void *batch = memset(replicas[0][0].buffer, 'k', bytes);
    if (leader < 0) serve(&replicas[i * share / NODES][i * share % NODES], share);
    else if (rate == 0) produce(producers[leader], batch, bytes, count);
    else produce_on_time(producers[leader], batch, start + 0.1 + leader / rate, NODES / rate, latencies + leader * count);
    return 0;
  }

  for (int i = 0, status; i < servers + NODES; i++) {
    struct rusage use;
    REQUIRE(wait4(children[i], &status, 0, &use) > 0 && status == 0);
    if (i < servers) cpu += use.ru_utime.tv_sec + use.ru_stime.tv_sec + (use.ru_utime.tv_usec + use.ru_stime.tv_usec) / 1e6;
  }
  printf("{\"mb_s\":%.3f,\"cpu_s_per_gb\":%.3f", gigabytes * 1e3 / (seconds(CLOCK_MONOTONIC) - start), cpu / gigabytes);
  qsort(latencies, total, sizeof(double), compare);
  if (rate > 0) {
    printf(",\"cpu_us_per_record\":%.3f", cpu * 1e6 / total);
    printf(",\"ack_p50_ms\":%.3f,\"ack_p99_ms\":%.3f,\"ack_p999_ms\":%.3f", latencies[total / 2] * 1e3,
           latencies[total * 99 / 100] * 1e3, latencies[total * 999 / 1000] * 1e3);
  }
  puts("}");
}
