#!/bin/sh
# Builds raft.wasm, and votes-twice.wasm with a planted bug. Needs: apt-get install clang lld
set -eu
cd "$(dirname "$0")"

build() {
  clang --target=wasm32 -std=c11 -Wall -Wextra -Werror -O2 -mbulk-memory -nostdlib \
    -Wl,--no-entry -Wl,--stack-first -Wl,-z,stack-size=16384 \
    -Wl,--initial-memory=262144 "$@" raft.c
}

build -o raft.wasm
build -o votes-twice.wasm -DVOTES_TWICE
