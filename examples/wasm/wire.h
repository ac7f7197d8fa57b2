/* Reads inputs and writes effects in the layout of raft_sim.h. Nothing here is specific to Raft. */
#ifndef WIRE_H
#define WIRE_H

#include "raft_sim.h"

enum { PAGE = 65536 };

#define FAIL(text) raft_sim_fail(text, sizeof(text) - 1)

extern uint8_t __heap_base; /* The linker puts it after everything else. */

/*
 * Memory is never freed: a server lives for seconds, and each restart gets fresh memory. A
 * long-lived server needs a real allocator.
 */
static void *allocate(size_t size) {
  static uintptr_t used;
  if (used == 0) used = ((uintptr_t)&__heap_base + 7) & ~(uintptr_t)7;
  uintptr_t begin = used;
  used += (size + 7) & ~(size_t)7;
  while (used > __builtin_wasm_memory_size(0) * PAGE) {
    if (__builtin_wasm_memory_grow(0, 1) == (size_t)-1) FAIL("out of memory");
  }
  return (void *)begin;
}

/* The buffer for the next input. */
static uint64_t *input_of(size_t size) {
  static uint64_t *words;
  static size_t room;
  if (size > room) words = allocate(room = 2 * size);
  return words;
}

/* Reads the next number of an input. */
static uint64_t take(const uint64_t **at) { return *(*at)++; }

static size_t words_of(uint64_t length) { return (length + 7) / 8; }

struct bytes {
  uint64_t length;
  const void *data;
};

static struct bytes take_bytes(const uint64_t **at) {
  uint64_t length = take(at);
  struct bytes bytes = {length, *at};
  *at += words_of(length);
  return bytes;
}

struct list {
  uint64_t length;
  const uint64_t *numbers;
};

static struct list take_list(const uint64_t **at) {
  uint64_t length = take(at);
  struct list list = {length, *at};
  *at += length;
  return list;
}

static size_t size_of(const struct entry *entry) { return sizeof *entry + 8 * words_of(entry->length); }

/* Reads an entry, without copying it. */
static const struct entry *take_entry(const uint64_t **at) {
  const struct entry *entry = (const void *)*at;
  *at += size_of(entry) / 8;
  return entry;
}

/* The output buffer. */
static struct {
  uint64_t *words;
  size_t length;
  size_t room;
} output;

static void put(uint64_t number) {
  if (output.length == output.room) {
    uint64_t *old = output.words;
    output.room = old ? 2 * output.room : 1024;
    output.words = allocate(8 * output.room);
    if (old) __builtin_memcpy(output.words, old, 8 * output.length);
  }
  output.words[output.length++] = number;
}

static void put_words(const void *data, size_t words) {
  for (size_t i = 0; i < words; i++) put(((const uint64_t *)data)[i]);
}

/* Writes numbers: PUT(SET_TIMER, ELECTION_TIMER, 150000, 300000). */
#define PUT(...) put_words((uint64_t[]){__VA_ARGS__}, sizeof((uint64_t[]){__VA_ARGS__}) / 8)

static void put_bytes(struct bytes bytes) {
  put(bytes.length);
  put_words(bytes.data, words_of(bytes.length));
}

static void put_entry(const struct entry *entry) { put_words(entry, size_of(entry) / 8); }

static void begin_output(void) { output.length = 0; }

static void begin_effects(void) {
  begin_output();
  put(0);
}

static const uint64_t *end_effects(void) {
  output.words[0] = 8 * (output.length - 1);
  return output.words;
}

#endif
