/*
 * Just enough JSON for the line protocol, without libc. It reads only what raft-sim sends: valid
 * JSON without white space. A value is a pointer to its first character.
 */
#ifndef JSON_H
#define JSON_H

#include <stdarg.h>

#include "raft_sim.h"

#define FAIL(text) raft_sim_fail(text, sizeof(text) - 1)

/* Returns the character after a value. */
static const char *json_end(const char *at) {
  for (int depth = 0;; at++) {
    if (*at == '"') {
      for (at++; *at != '"'; at++) at += *at == '\\';
    } else if (*at == '{' || *at == '[') {
      depth++;
    } else if (depth == 0 && (*at == ',' || *at == ':' || *at == '}' || *at == ']')) {
      return at;
    } else if (*at == '}' || *at == ']') {
      depth--;
    }
  }
}

/* Returns the first item of a list, or the first key of an object; NULL if it is empty. */
static const char *json_first(const char *value) {
  return value[1] == ']' || value[1] == '}' ? NULL : value + 1;
}

/* Returns the item after `item`, or NULL. */
static const char *json_next(const char *item) {
  const char *end = json_end(item);
  return *end == ',' ? end + 1 : NULL;
}

/* Whether a value is the string `text`. */
static bool json_is(const char *value, const char *text) {
  if (*value++ != '"') return false;
  while (*text != '\0' && *value == *text) value++, text++;
  return *text == '\0' && *value == '"';
}

/* Returns the field `name` of an object, and fails the run if there is none. */
static const char *json_get(const char *object, const char *name) {
  for (const char *key = json_first(object); key != NULL;) {
    const char *value = json_end(key) + 1;
    if (json_is(key, name)) return value;
    key = json_next(value);
  }
  FAIL("a line lacks a field");
}

/* Reads a non-negative integer; 0 for any other value. */
static uint64_t json_number(const char *value) {
  uint64_t number = 0;
  for (; *value >= '0' && *value <= '9'; value++) number = 10 * number + (uint64_t)(*value - '0');
  return number;
}

static uint64_t get_number(const char *object, const char *name) {
  return json_number(json_get(object, name));
}

static bool get_flag(const char *object, const char *name) {
  return *json_get(object, name) == 't';
}

/* Reads a server's name, such as "n2", as a number; 0 for null and for "sim". */
static uint64_t json_server(const char *value) {
  return *value == '"' ? json_number(value + 2) : 0;
}

/* A growing block of memory. Blocks are never freed; a server's memory is reset when it restarts. */
struct block {
  char *bytes;
  size_t length, capacity;
};

/* Extends a block by `size` bytes, and returns their address. The block may move. */
static void *extend(struct block *block, size_t size) {
  enum { PAGE = 65536 };
  extern char __heap_base;
  static size_t used;
  if (block->length + size > block->capacity) {
    char *bytes = &__heap_base + used;
    block->capacity = (2 * (block->length + size) + 255) / 256 * 256;
    used += block->capacity;
    size_t pages = ((size_t)&__heap_base + used + PAGE - 1) / PAGE;
    size_t have = __builtin_wasm_memory_size(0);
    if (pages > have && __builtin_wasm_memory_grow(0, pages - have) == SIZE_MAX) FAIL("out of memory");
    __builtin_memcpy(bytes, block->bytes, block->length);
    block->bytes = bytes;
  }
  block->length += size;
  return block->bytes + block->length - size;
}

static void put_bytes(struct block *out, const char *bytes, size_t length) {
  __builtin_memcpy(extend(out, length), bytes, length);
}

static void put_number(struct block *out, uint64_t number) {
  if (number >= 10) put_number(out, number / 10);
  *(char *)extend(out, 1) = (char)('0' + number % 10);
}

/*
 * Appends `format`, with each ' replaced by ", and with these placeholders:
 *
 *   %u  a uint64_t         %n  a uint64_t as a server's name or null
 *   %s  a C string as is   %v  a JSON value as is
 */
static void put(struct block *out, const char *format, ...) {
  va_list args;
  va_start(args, format);
  for (; *format != '\0'; format++) {
    if (*format != '%') {
      *(char *)extend(out, 1) = *format == '\'' ? '"' : *format;
    } else if (*++format == 'u') {
      put_number(out, va_arg(args, uint64_t));
    } else if (*format == 'n') {
      uint64_t server = va_arg(args, uint64_t);
      put(out, server == 0 ? "null" : "'n%u'", server);
    } else if (*format == 's') {
      for (const char *text = va_arg(args, const char *); *text != '\0'; text++) put_bytes(out, text, 1);
    } else {
      const char *value = va_arg(args, const char *);
      put_bytes(out, value, (size_t)(json_end(value) - value));
    }
  }
  va_end(args);
}

/* Starts an item of a list or a field of an object. */
static void put_comma(struct block *out) {
  char last = out->bytes[out->length - 1];
  if (last != '[' && last != '{') put(out, ",");
}

#endif
