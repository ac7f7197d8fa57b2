/*
 * The outside reference of libraft.ts: keeps commands outstanding in libraft's test fixture, whose
 * defaults are a 100 ms heartbeat, 15 ms of latency and 10 ms per write.
 *
 * Usage: libraft SERVERS OUTSTANDING SNAPSHOT_EVERY VIRTUAL_SECONDS
 * Prints the number of committed commands and of events, and the CPU seconds that they took.
 */
#include <raft.h>
#include <raft/fixture.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

static unsigned in_flight;
static uint64_t committed;

static void must(int status, const char *what) {
    if (status == 0) return;
    fprintf(stderr, "%s: %s\n", what, raft_strerror(status));
    exit(1);
}

static struct raft_buffer buffer_of(uint64_t value) {
    struct raft_buffer buffer = {.base = raft_malloc(sizeof value), .len = sizeof value};
    *(uint64_t *)buffer.base = value;
    return buffer;
}

/* The replicated state is the sum of all commands. */
static int add(struct raft_fsm *fsm, const struct raft_buffer *command, void **result) {
    *(uint64_t *)fsm->data += *(uint64_t *)command->base;
    *result = NULL;
    return 0;
}

static int save(struct raft_fsm *fsm, struct raft_buffer *buffers[], unsigned *count) {
    *buffers = raft_malloc(sizeof(struct raft_buffer));
    **buffers = buffer_of(*(uint64_t *)fsm->data);
    *count = 1;
    return 0;
}

static int load(struct raft_fsm *fsm, struct raft_buffer *snapshot) {
    *(uint64_t *)fsm->data = *(uint64_t *)snapshot->base;
    raft_free(snapshot->base);
    return 0;
}

static void answered(struct raft_apply *request, int status, void *result) {
    (void)result;
    must(status, "a command failed");
    committed++;
    in_flight--;
    free(request);
}

int main(int argc, char *argv[]) {
    if (argc != 5) return 2;
    const unsigned servers = atoi(argv[1]), outstanding = atoi(argv[2]), every = atoi(argv[3]);
    const raft_time end_ms = 1000 * (raft_time)atoi(argv[4]);

    static struct raft_fixture cluster;
    static struct raft_fsm machines[RAFT_FIXTURE_MAX_SERVERS];
    static uint64_t sums[RAFT_FIXTURE_MAX_SERVERS];
    struct raft_configuration voters;
    must(raft_fixture_initialize(&cluster), "initialize");
    for (unsigned i = 0; i < servers; i++) {
        machines[i] = (struct raft_fsm){
            .version = 1, .data = &sums[i], .apply = add, .snapshot = save, .restore = load};
        must(raft_fixture_grow(&cluster, &machines[i]), "grow");
        raft_set_snapshot_threshold(raft_fixture_get(&cluster, i), every);
        raft_set_snapshot_trailing(raft_fixture_get(&cluster, i), every);
    }
    must(raft_fixture_configuration(&cluster, servers, &voters), "configuration");
    must(raft_fixture_bootstrap(&cluster, &voters), "bootstrap");
    must(raft_fixture_start(&cluster), "start");

    unsigned long long events = 0;
    const clock_t start = clock();
    while (raft_fixture_time(&cluster) < end_ms) {
        const unsigned leader = raft_fixture_leader_index(&cluster);
        for (; leader < servers && in_flight < outstanding; in_flight++) {
            const struct raft_buffer command = buffer_of(1);
            struct raft_apply *request = malloc(sizeof *request);
            must(raft_apply(raft_fixture_get(&cluster, leader), request, &command, 1, answered),
                 "apply");
        }
        raft_fixture_step(&cluster);
        events++;
    }
    const double seconds = (double)(clock() - start) / CLOCKS_PER_SEC;
    printf("%llu %llu %f\n", (unsigned long long)committed, events, seconds);
    return 0;
}
