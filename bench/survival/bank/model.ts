/** What the clients of the bank ask for, and which answers are right. */
import type { Service } from 'raft-sim';
import type { Answer, Balances, Operation } from './bank.ts';

const ACCOUNTS = ['alice', 'bob', 'carol'];

export const model: Service<Balances, Operation, Answer> = {
  name: 'bank',
  initial: Object.fromEntries(ACCOUNTS.map((account) => [account, 10])),

  apply(balances, operation) {
    const { account } = operation;
    const held = balances[account]!;
    if (operation.type === 'balance') return [balances, held];
    const { amount } = operation;
    if (operation.type === 'deposit') return [{ ...balances, [account]: held + amount }, true];
    if (amount > held) return [balances, false];
    const debited = { ...balances, [account]: held - amount };
    return [{ ...debited, [operation.to]: debited[operation.to]! + amount }, true];
  },
  changes: ({ type }, answer) => type !== 'balance' && answer !== false,

  request({ word, reads }) {
    const draw = (byte: number, count: number): number => ((word >>> (8 * byte)) & 255) % count;
    const account = ACCOUNTS[draw(0, ACCOUNTS.length)]!;
    const choice = draw(1, 4);
    if (reads || choice === 0) return { type: 'balance', account };
    const amount = 1 + draw(2, 12);
    if (choice === 1) return { type: 'deposit', account, amount };
    return { type: 'transfer', account, to: ACCOUNTS[draw(3, ACCOUNTS.length)]!, amount };
  },
};
