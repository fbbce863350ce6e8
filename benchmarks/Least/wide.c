// The least that any broker does for one record while its reader names many partitions in each fetch: append the
// record, receive the fetch, compare each offset with that partition's end, and send a result for each.   wide FILE
// PARTITIONS RECORDS A child process is the producer and the reader. Prints the CPU time of the broker for each record
// as JSON.
#include "common.h"
#include <endian.h>

// The sizes in version 12 of Fetch, and that of a batch with one record of 100 bytes.
enum { ASKED_BYTES = 33, OFFSET_AT = 8, RESULT_BYTES = 37, BATCH_BYTES = 170 };

static void receive(int peer, void *bytes, long count) { REQUIRE(recv(peer, bytes, count, MSG_WAITALL) == count); }

static void transmit(int peer, void *bytes, long count) { REQUIRE(send(peer, bytes, count, 0) == count); }

int main(int argc, char **argv) {
  long partitions = argc > 3 ? atol(argv[2]) : 0, records = argc > 3 ? atol(argv[3]) : 0;
  if (partitions < 1 || records < 1) {
    fputs("usage: wide FILE PARTITIONS RECORDS\n", stderr);
    return 2;
  }

  long asked = partitions * ASKED_BYTES, results = partitions * RESULT_BYTES;
  char *request = calloc(1, asked), *response = calloc(1, results + BATCH_BYTES);
  uint64_t *ends = calloc(partitions, sizeof *ends), batch[BATCH_BYTES / 8 + 1] = {0};
  uint32_t acknowledgement;
  int producer, writes, reader, fetches, file = open(argv[1], O_RDWR | O_CREAT | O_EXCL, 0600);
  REQUIRE(request && response && ends && file >= 0);
  connect_pair(&producer, &writes);
  connect_pair(&reader, &fetches);
  pid_t child = fork();
  REQUIRE(child >= 0);
  if (child == 0) {
    for (long i = 0; i < records; i++) {
      for (long p = 0; p < partitions; p++) memcpy(request + p * ASKED_BYTES, &(uint32_t){htobe32(p)}, 4);
      memcpy(request + OFFSET_AT, &(uint64_t){htobe64(i)}, 8);
      transmit(reader, request, asked);
      transmit(producer, batch, BATCH_BYTES);
      receive(producer, &acknowledgement, sizeof acknowledgement);
      receive(reader, response, results + BATCH_BYTES);
    }
    return 0;
  }

  double cpu = seconds(CLOCK_PROCESS_CPUTIME_ID);
  for (long i = 0; i < records; i++) {
    receive(fetches, request, asked);
    receive(writes, batch, BATCH_BYTES);
    acknowledgement = checksum(batch, BATCH_BYTES);
    REQUIRE(write(file, batch, BATCH_BYTES) == BATCH_BYTES);
    ends[0]++;
    transmit(writes, &acknowledgement, sizeof acknowledgement);

    char *result = response;
    for (char *one = request; one < request + asked; one += ASKED_BYTES, result += RESULT_BYTES) {
      uint32_t index;
      uint64_t offset;
      memcpy(&index, one, 4);
      memcpy(&offset, one + OFFSET_AT, 8);
      uint64_t end = ends[be32toh(index)];
      memcpy(result, &index, 4);
      memcpy(result + 6, (uint64_t[]){htobe64(end), htobe64(end), 0}, 24);
      if (be64toh(offset) < end) {
        REQUIRE(pread(file, result + RESULT_BYTES, BATCH_BYTES, be64toh(offset) * BATCH_BYTES) == BATCH_BYTES);
        result += BATCH_BYTES;
      }
    }
    transmit(fetches, response, result - response);
  }

  printf("{\"cpu_us\":%.3f}\n", (seconds(CLOCK_PROCESS_CPUTIME_ID) - cpu) * 1e6 / records);
  wait(NULL);
  return unlink(argv[1]) != 0;
}
