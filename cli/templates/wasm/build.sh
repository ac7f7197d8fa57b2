#!/bin/sh
# Builds raft.wasm. Needs clang and lld.
#
# To use libc, install wasi-libc and clang's wasm32 runtime, and replace the first line of flags with:
#   --target=wasm32-wasi -mexec-model=reactor
set -eu
cd "$(dirname "$0")"

clang --target=wasm32 -nostdlib -Wl,--no-entry \
  -std=c11 -Wall -Wextra -O2 -mbulk-memory -Wl,--stack-first -Wl,-z,stack-size=16384 \
  "$@" -o raft.wasm raft.c
