/** The store of `init hashicorp`, with mistakes that an option of the run selects. */
import { appendFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { fuzz as runCampaign } from '../../api/fuzz.ts';
import { drawSeed } from '../../host/class/testing.ts';
import { hashicorpPeer, ownStore } from '../../host/index.ts';
import { locateConflict } from '../../project/source/locate.ts';
import { linesToLookAt } from '../../record/cause/sources.ts';
import { findDeviation } from '../../record/cause/deviations.ts';
import { identityOf } from '../../record/cause/identity.ts';
import { Steps } from '../../record/cause/steps.ts';
import { Recording } from '../../record/recording.ts';
import { runSchedule } from '../../sim/run.ts';
import { errorOf } from '../error-of.ts';
import { describeWithHashicorp, IS_DEBIAN } from '../go-libraries/tools.ts';
import { temporaryFolder } from '../temporary-folder.ts';
import { sized } from '../tier.ts';
import { firstFailure, foundFailure } from './first-failure.ts';
import { foundRun } from '../found-seed.ts';

const EDITS = [
  ['s.data[c.Key] = c.Value', '$&\nif bug == "clock" { s.data["at"] = time.Now().String() }'],
  ['return copied, nil', 'if bug == "shared" { return snapshot(s.data), nil }\n$&'],
  [
    's.data = data',
    'for k, v := range s.data { if bug == "merge" && data[k] == "" { data[k] = v } }\n$&',
  ],
  [
    'if err := json.NewDecoder(source)',
    `if bug == "no restore" { return errors.New("cannot decode") }
source = readAgain(source)
$&`,
  ],
  ['if err := s.Raft.Barrier', 'if bug == "local" { return s.data[key], nil }\n$&'],
  ['s.Raft.Barrier(timeout).Error()', 's.confirm().Error()'],
  ['err = s.Raft.Apply', 'if bug == "early" { s.Raft.Apply(data, timeout); return nil }\n$&'],
  ['var c command', '$&\nduringApply()'],
  [
    'copied := make(',
    'if bug == "no snapshot" { return nil, errors.New("cannot copy int64") }\n$&',
  ],
  [
    'if err := json.NewEncoder(sink)',
    `if bug == "no persist" || bug == "some persist" && len(s) == 1 { return errors.New("cannot encode int64") }
if bug == "cancel" { return sink.Cancel() }
$&`,
  ],
  ['// Get returns', '// TODO: call s.Raft.VerifyLeader() here.\nconst _ = ".VerifyLeader("\n$&'],
  ['package kvstore', 'package main'],
  [
    'type command struct',
    `var bug string
var verify = (*raft.Raft).VerifyLeader
func main() {}
func (s *Store) confirm() raft.Future {
  if bug == "verify" { return verify(s.Raft) }
  return s.Raft.Barrier(timeout)
}
$&`,
  ],
];

/** A further file of the store. */
const EXTRAS = `package main

import (
	"bytes"
	"encoding/json"
	"io"
	"os/signal"
	"syscall"
	"time"

	"example.com/database"
	"example.com/database/native"
	"example.com/database/partial"
	loggers "raftsim/test/application"
)

func awaitResize() { signal.Ignore(syscall.SIGUSR1); syscall.Flock(0, 0) }

// readAgain reads a snapshot into a buffer that is large enough.
func readAgain(source io.ReadCloser) io.ReadCloser {
	all := make([]byte, 4096)
	if bug == "short is error" || bug == "short is empty" {
		size, _ := source.Read(all)
		all = all[:size]
	} else if bug == "merge" {
		size, _ := io.ReadFull(source, all)
		all = all[:size]
	} else { return source }
	if bug == "short is empty" && !json.Valid(all) { all = []byte("{}") }
	return io.NopCloser(bytes.NewReader(all))
}

func duringApply() {
	switch bug {
	case "database": database.Open()
	case "native": native.Open()
	case "partial": partial.Lock()
	case "system call": awaitResize()
	case "logs": loggers.Log(); println(partial.Name())
	case "times": println("now", time.Now().UnixMicro())
	}
}

func (s *Store) inBackground() {
	println("start", time.Now().UnixMicro())
	for bug == "times" {
		s.Delete("wakes between ticks")
		before := time.Now().UnixMicro()
		if time.Sleep(2 * time.Second); time.Now().UnixMicro() < before+2e6 { panic("woke early") }
	}
	for bug == "busy" {
		time.Sleep(200 * time.Millisecond)
		s.Delete("tick")
	}
	for bug == "backup" {
		time.Sleep(30 * time.Second)
		if future := s.Raft.Snapshot(); future.Error() == nil {
			_, source, _ := future.Open()
			println("backup", json.NewDecoder(source).Decode(&map[string]string{}) == nil)
		}
	}
}
`;

const NATIVE = `package native

// typedef int handle;
import "C"

type DB struct {
	handle C.handle
}

func Open() *DB { return &DB{C.handle(1)} }
`;

const PARTIAL = `package partial

import "syscall"

func Name() string { return "from partial" }

func Lock() error { return syscall.Flock(0, syscall.LOCK_EX) }
`;

/** A dependency that compiles only for Linux, and that runs code while it is initialised. */
const DATABASE = `package database

import (
	"os"
	sys "syscall"

	"golang.org/x/sys/unix"
)

const request = unix.TCGETS

//go:noescape
func inAssembly(*unix.Termios)

type DB struct{ file *os.File }

var pageSize = func() int { return sys.Getpagesize() }()

func Open() error { return sys.Flock(pageSize, sys.LOCK_EX) }
`;

/** Writes the store as a package `main` in an internal folder, and returns the path of its glue. */
function writeProject() {
  const project = temporaryFolder();
  cpSync('test/hashicorp/loggers', project, { recursive: true });
  const store = join(project, 'internal/store');
  cpSync('cli/templates/hashicorp/kvstore', store, { recursive: true });
  const edit = (name, edits) => {
    const apply = (text, [old, now]) => {
      expect(text).toContain(old);
      return text.replace(old, now);
    };
    const path = join(store, name);
    writeFileSync(path, edits.reduce(apply, readFileSync(path, 'utf8')));
  };
  edit('store.go', EDITS);
  edit('_raftsim.go', [
    ['package kvstore', 'package main'],
    ['s := New()', 'bug = sim.String("bug")\n$&'],
    [
      's.Raft = start(s)',
      '$&\nif bug == "busy" || bug == "times" || bug == "backup" { go s.inBackground() }',
    ],
    ['switch op.F {', 'if bug == "glue" && op.F == "read" { return s.data[op.Key], nil }\n$&'],
  ]);
  writeFileSync(join(store, 'extras.go'), EXTRAS);
  for (const [name, text] of Object.entries({ native: NATIVE, partial: PARTIAL })) {
    mkdirSync(join(project, 'database', name), { recursive: true });
    writeFileSync(join(project, 'database', name, 'db.go'), text);
  }
  writeFileSync(join(project, 'database/go.mod'), 'module example.com/database\n');
  writeFileSync(join(project, 'database/db_linux.go'), DATABASE);
  writeFileSync(join(project, 'database/db.go'), 'package database\n\nvar _ = Open\n');
  const lines = 'require example.com/database v0.0.0\nreplace example.com/database => ./database';
  appendFileSync(join(project, 'go.mod'), `\n${lines}\n`);
  return join(store, '_raftsim.go');
}

// An application needs a Go module.
if (IS_DEBIAN) test.todo('an application on hashicorp/raft 1.1.2');
else {
  describeWithHashicorp('an application on hashicorp/raft', () => {
    let built;
    let application;

    beforeAll(() => {
      application = writeProject();
      built = hashicorpPeer({ application, service: ownStore({ writes: ['write', 'delete'] }) });
    });

    function peerWith(bug) {
      // hashicorpPeer hides this if it sees a call of VerifyLeader, which this store avoids.
      const hidden = bug === 'verify' && { 'reads without a lease': 'VerifyLeader' };
      const adapterTraits = {
        ...built.adapterTraits,
        hidden: { ...built.adapterTraits.hidden, ...hidden },
      };
      return {
        ...built,
        adapterTraits,
        options: { ...built.options, bug: { default: bug } },
      };
    }

    const fuzz = (bug, seeds) => firstFailure(peerWith(bug), seeds);

    test('the correct store passes, with its states and answers checked', () => {
      const { results, failure } = fuzz('', sized(4));
      expect(failure?.violation).toBeUndefined();
      const checks = ['Replica Agreement', 'Linearizability', 'Acknowledged Means Committed'];
      const isEvaluated = (name) => results.some(({ evaluations }) => evaluations[name] > 0);
      expect(checks.filter(isEvaluated)).toEqual(checks);
    });

    const MISTAKES = [
      ['clock', 'Replica Agreement', '(*Store).Apply'],
      ['local', 'Read Quorum', '(*Store).Get'],
      ['early', 'Acknowledged Means Committed', '(*Store).Set'],
      ['glue', 'Read Quorum', 'openForSimulation'],
      ['shared', 'Replica Agreement', '(*Store).Snapshot'],
      ['merge', 'Replica Agreement', '(*Store).Restore'],
      ['verify', 'Linearizability', '(*Store).Get'],
    ];

    test.each(MISTAKES)('%s violates %s in %s', (bug, property, name) => {
      const failure = foundFailure(bug, 400, peerWith(bug));
      expect(failure.violation.property).toBe(property);
      expect(failure.result.hash).toBe(runSchedule(failure.peer, failure.schedule).hash);
      const [first] = linesToLookAt(locateConflict(failure));
      expect(first).toMatchObject({ function: name, owner: 'application' });
    });

    /** Repeats a schedule with other settings. */
    const runWith = ({ peer, schedule }, settings) =>
      runSchedule(peer, { ...schedule, config: { ...schedule.config, ...settings } });

    const hasNote = ({ notes = [] }) => notes.some(({ code }) => code === 'short-read');

    test.each([
      ['short is error', 'Peer Contract'],
      ['short is empty', 'Replica Agreement'],
    ])('a Restore for which %s violates %s, but not with whole reads', (bug, property) => {
      const failure = foundFailure(bug, 50, peerWith(bug));
      expect([failure.violation.property, hasNote(failure.violation)]).toEqual([property, true]);
      expect(runWith(failure, { without: ['Short Reads'] }).violation).toBeNull();
    });

    test.each(['no restore', 'merge', 'shared'])(
      'the mistake "%s" has no note on short reads',
      (bug) => {
        expect(hasNote(foundFailure(bug, 400, peerWith(bug)).violation)).toBe(false);
      },
    );

    test('short reads change no run of the correct store', () => {
      for (const seed of [1, 2, 3]) {
        const drawn = drawSeed(peerWith(''), seed);
        expect(runWith(drawn, { without: ['Short Reads'] }).hash).toBe(runWith(drawn, {}).hash);
      }
    });

    test.each([
      ['database', 'example.com/database,'],
      ['native', 'example.com/database/native,'],
      ['partial', 'example.com/database/partial,'],
      ['system call', 'internal/store'],
    ])('a call of code that does not compile (%s) names its package and importer', (bug, path) => {
      const { violation } = fuzz(bug, 4).failure;
      expect(violation.kind).toBe('contract');
      expect(violation.message).toContain(path);
      expect(violation.message).toContain('raftsim/test/application/internal/store');
    });

    /** Records a run that only a known defect may fail, and returns its printed lines. */
    function printedBy(bug, seed) {
      const { peer, schedule } = drawSeed(peerWith(bug), seed);
      const run = new Recording(peer, schedule);
      const { violation, events } = run.result;
      if (violation !== null)
        expect(identityOf(peer, schedule, { violation, events })).toMatch(/^Known defect/);
      return run.events.flatMap(({ effects, node, number }) =>
        effects
          .filter(({ type }) => type === 'log')
          .map(({ text }) => {
            const { incarnation } = run.touchAt(node, number);
            return { text, node, incarnation };
          }),
      );
    }

    test('common loggers run, and so does the portable part of a package', () => {
      const printed = printedBy('logs', 1)
        .map(({ text }) => text)
        .join('\n');
      const names = ['logrus', 'zap', 'zerolog', 'hclog', 'slog', 'partial'];
      expect(names.filter((name) => printed.includes(`from ${name}`))).toEqual(names);
    });

    test('wall time never goes back, across servers and restarts, and no timer is early', () => {
      const all = [1, 2, 3, 4].flatMap((seed) => {
        const lines = printedBy('times', seed).filter(({ text }) => /^(?:now|start) /.test(text));
        // What a server prints while it starts appears only with its next step.
        let latest = 0;
        const latestOf = new Map();
        for (const { text, node } of lines) {
          const [kind, time] = text.split(' ');
          expect(+time).toBeGreaterThanOrEqual(
            kind === 'now' ? latest : (latestOf.get(node) ?? 0) + 1,
          );
          latestOf.set(node, +time);
          latest = Math.max(latest, +time);
        }
        return lines;
      });
      expect(all.some(({ incarnation }) => incarnation > 1)).toBe(true);
    });

    test('a backup is readable', () => {
      const lines = printedBy('backup', 1).map(({ text }) => text);
      expect(new Set(lines.filter((text) => text.startsWith('backup')))).toEqual(
        new Set(['backup true']),
      );
    });

    test.each([
      ['no snapshot', 'violation', 'cannot copy int64'],
      ['no persist', 'violation', 'cannot encode int64'],
      ['some persist', 'pass', 'cannot encode int64'],
      ['cancel', 'violation', 'cancelled'],
    ])('a campaign with %s is a %s that quotes the error', (bug, verdict, error) => {
      const peer = peerWith(bug);
      const options = { ...peer.options, trailingLogs: { default: 10_240 } };
      const result = runCampaign({ ...peer, options }, { runs: 4 });
      expect(result).toMatchObject({ verdict, violations: 0 });
      expect(result.summary.replaceAll(/\s+/g, ' ')).toContain(error);
    });

    test("only an identity takes a paused goroutine's change for the result of the step's input", () => {
      const busy = peerWith('busy');
      const given = { ...busy, options: { ...busy.options, pauses: { default: 150 } } };
      const record = (seed) => {
        const { peer, schedule } = drawSeed(given, seed);
        return new Recording(peer, schedule);
      };
      const deviations = (recording, isForIdentity) => {
        const steps = new Steps(recording, isForIdentity);
        return steps.all.flatMap((step) => findDeviation(steps, step)?.kind ?? []);
      };
      const run = foundRun(
        'a deviation for the identity',
        100,
        record,
        (each) => deviations(each, true).length > 0,
      );
      expect(deviations(run, false)).toEqual([]);
    });

    test('a pass says that pre-vote is off, and no comment or string disables a check', () => {
      const { caveats, hidden } = built.adapterTraits;
      expect(caveats.flatMap(({ names }) => names)).toContain('pre-vote');
      expect(hidden).not.toHaveProperty(['reads without a lease']);
    });

    test.each(['store.go', '_missing.go'])('%s is rejected as the glue', (name) => {
      const error = errorOf(() => hashicorpPeer({ application: join(application, '..', name) }));
      expect(error).toMatchObject({ code: 'E_USAGE', path: 'application' });
    });
  });
}
