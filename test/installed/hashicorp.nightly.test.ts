/** The generated project for hashicorp/raft passes its own tests and its campaign. */
import { expect, jest, test } from '@jest/globals';
import { describeWithHashicorp, IS_DEBIAN } from '../go-libraries/tools.ts';
import { newUser } from './installed.ts';

jest.setTimeout(1_800_000);

describeWithHashicorp('init hashicorp', () => {
  test('the workflow of a new project passes', async () => {
    const user = await newUser('tsx');
    const npm = `GOPATH='${process.env['GOPATH'] ?? ''}' npm`;
    user.succeed('npx --no -- raft-sim init hashicorp');
    if (IS_DEBIAN) user.succeed('rm go.mod go.sum library.go');
    user.succeed(`${npm} test`);
    // The shipped baseline is that of the pinned version. In 1.1.2 a candidate never answers a transfer.
    const known = IS_DEBIAN
      ? "--seeds 1..200 --known node_modules/raft-sim/examples/hashicorp/bugs --without 'Calls Return'"
      : '';
    const out = user.succeed(`${npm} run simulate -- --no-shrink --verbose ${known}`);
    expect(out).toMatch(
      IS_DEBIAN
        ? /Known +\d+ runs? failed like/
        : /Baseline +[1-9]\d* of 1,000 runs failed in known ways/,
    );
    // A tolerated failure is either a bug that must be listed, or a false alarm.
    expect(out).not.toMatch(/^ *Tolerated/m);
  });
});
