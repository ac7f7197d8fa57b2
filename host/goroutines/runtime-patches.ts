/** The changes to Go's standard library that make a WebAssembly guest deterministic. */
import { join } from 'node:path';
import type { Toolchain } from '../toolchain/go.ts';
import { patchLibrary, readLibraryFile, type Patches } from '../toolchain/patches.ts';

const PATCHES: Patches = {
  'runtime/lock_wasip1.go': [['func beforeIdle(', 'func unusedBeforeIdle(']],
  'runtime/proc.go': [
    ['func runqget(pp *p) (gp *g, inheritTime bool) {', '$& simPick(pp);'],
    [
      'func findRunnable() (gp *g, inheritTime, tryWakeP bool) {',
      '$& if gp = simFindRunnable(); gp != nil { return };',
    ],
    // Nothing else changes a status, and nobody reads the statistics.
    [
      'func casgstatus(gp *g, oldval, newval uint32) {',
      '$& if SimStarted && gp.atomicstatus.CompareAndSwap(oldval, newval) { return };',
    ],
    // Only the goroutine that collects garbage runs, until it has also swept the heap.
    ['func schedEnabled(gp *g) bool {', '$& if gp == simCollector { return true };'],
    ['func schedEnableUser(enable bool) {', '$& if simCollector != nil { return };'],
    // There is no other thread to wake.
    ['func wakep() {', '$& if SimStarted { return };'],
    // There is nobody to steal from, and trying is slow.
    [
      'func stealWork(now int64) (gp *g, inheritTime bool, rnow, pollUntil int64, newWork bool) {',
      '$& if SimStarted { rnow = now; return };',
    ],
  ],
  // V8 counts each growth as a new buffer of the whole size, and soon collects all its garbage.
  'runtime/mem_wasm.go': [
    [
      'grow := (bl + n - blocMax) / physPageSize',
      'grow := max(bl+n-blocMax, min(2*blocMax, 64<<20)) / physPageSize',
    ],
    ['blocMax = bl + n', 'blocMax += grow * physPageSize'],
  ],
  // Unused memory must be checked at each start of a server.
  'runtime/malloc.go': [
    ['persistentChunkSize = 256 << 10', 'persistentChunkSize = 64 << 10'],
    ['maxBlock = 64 << 10', 'maxBlock = 48 << 10'],
  ],
  'runtime/rand.go': [
    ['func rand() uint64 {', '$& if SimStarted { return SimUser.Next() };'],
    ['func maps_rand() uint64 {', '$& if SimStarted { return SimMaps.Next() };'],
  ],
  'runtime/os_wasip1.go': [
    ['func nanotime1() int64 {', '$& return SimNow }; func unusedNanotime() int64 {'],
    [
      'func walltime() (sec int64, nsec int32) {',
      '$& now := SimEpoch + SimNow; return now / 1e9, int32(now % 1e9) }; func unusedWalltime() (int64, int32) {',
    ],
  ],
  'runtime/mgc.go': [['case gcTriggerHeap:', '$& if simCollect(); SimStarted { return false };']],
  // The scavenger's timer would make the run depend on allocations.
  'runtime/mgcscavenge.go': [['func (s *scavengerState) wake() {', '$& if SimNow > 0 { return };']],
  // Code addresses overlap a heap of over 256 MB, so the collector must not take them for pointers.
  'reflect/type.go': [['tfn := t.textOff(p.Tfn)', 'tfn := uintptr(t.textOff(p.Tfn))']],
  'reflect/value.go': [
    ['ifn := textOffFor(v.typ(), m.Ifn)', 'ifn := uintptr(textOffFor(v.typ(), m.Ifn))'],
  ],
  'math/rand/rand.go': [
    ['func NewSource(seed int64) Source {', '$& if simIsInitialising() { return simShared{} };'],
  ],
  // A profiler's server may listen on the network that Go imitates in memory.
  'net/hosts.go': [
    [
      'func lookupStaticHost(host string) ([]string, string) {',
      '$& if host == "localhost" { return []string{"127.0.0.1"}, host };',
    ],
  ],
  'os/proc.go': [['func Exit(code int) {', '$& runtime.SimExit();']],
  // What a server writes to its log files appears with its prints.
  'os/file.go': [
    [
      'func OpenFile(name string, flag int, perm FileMode) (*File, error) {',
      '$& if flag&(O_WRONLY|O_RDWR) != 0 { return NewFile(1, name), nil };',
    ],
    ['func Mkdir(name string, perm FileMode) error {', '$& if name != "" { return nil };'],
  ],
};

const ATOMICS = 'internal/runtime/atomic/atomic_wasm.go';

const ADDED = {
  'runtime/raftsim.go': 'host/goroutines/guest/runtime/sim.go',
  'math/rand/raftsim.go': 'host/goroutines/guest/rand/sim.go',
};

/** Returns the overlay for a guest. Throws RaftSimError E_USAGE if a patch does not apply. */
export function patchedLibrary(
  toolchain: Pick<Toolchain, 'version' | 'root'>,
): ReadonlyMap<string, string> {
  const overlay = patchLibrary(toolchain, [PATCHES], ADDED);
  // With one thread, atomic operations are plain ones, and a call costs more than they do.
  const onIntegers = /go:noinline(?=\r?\nfunc \w+\(\w+ \*u?int)/g;
  const atomics = readLibraryFile(toolchain, ATOMICS).replaceAll(onIntegers, '');
  return overlay.set(join(toolchain.root, 'src', ATOMICS), atomics);
}
