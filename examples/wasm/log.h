/* The log of this server, in memory, and how it is written to disk. */
#ifndef LOG_H
#define LOG_H

#include "wire.h"

struct slot {
  const struct entry *entry;
  uint64_t write; /* what makes it durable */
};

static struct slot *slots; /* by index; the log has no entry 0 */
static uint64_t last_index;
static uint64_t newest_write; /* They are numbered from 1 on. */

static uint64_t term_at(uint64_t index) { return index ? slots[index].entry->term : 0; }

/* Appends a copy of an entry, as part of the newest write. */
static void keep(uint64_t term, uint64_t kind, struct bytes command) {
  static uint64_t room;
  if (last_index + 1 >= room) {
    room = room ? 2 * room : 256;
    struct slot *more = allocate(room * sizeof *more);
    if (slots) __builtin_memcpy(more, slots, (last_index + 1) * sizeof *more);
    slots = more;
  }
  size_t size = 8 * words_of(command.length);
  struct entry *entry = allocate(sizeof *entry + size);
  *entry = (struct entry){term, kind, command.length};
  __builtin_memcpy(entry->command, command.data, size);
  slots[++last_index] = (struct slot){entry, newest_write};
}

static void put_entries(uint64_t after, uint64_t last) {
  for (uint64_t index = after + 1; index <= last; index++) put_entry(slots[index].entry);
}

/* Writes the entries after index `after`, replacing any that the disk has there. */
static void save_entries(uint64_t after) {
  PUT(APPEND_ENTRIES, newest_write, after, last_index - after);
  put_entries(after, last_index);
}

#endif
