/* A module that uses libc. It runs the action that a timer is named after, and shows the result as its term. */
#define _GNU_SOURCE
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "../../../examples/wasm/raft_sim.h"

static char *input, reply[64];
static unsigned starts;

char *EXPORT(buffer)(uint32_t size) {
  free(input);
  return input = calloc(size + 1, 1);
}

const char *EXPORT(line)(const char *text, uint32_t size) {
  unsigned result = 0;
  if (strstr(text, "\"init\"")) starts++;
  if (strstr(text, "\"starts\"")) result = starts;
  if (strstr(text, "\"print\"")) printf("out %d\n", 1), fprintf(stderr, "err %d\n", 2);
  if (strstr(text, "\"random\"}")) getentropy(&result, sizeof result);
  if (strstr(text, "\"sleep\"")) sleep(5), result = (unsigned)time(NULL);
  if (strstr(text, "\"open\"")) result = fopen("raft.log", "w") == NULL && getenv("HOME") == NULL;
  if (strstr(text, "\"exit\"")) exit(3);
  assert(!strstr(text, "assert"));
  snprintf(reply, sizeof reply, "{\"view\":{\"term\":%u}}\n", result);
  return reply;
}
