/** Trends as JSON, for other programs. */
import type { Trends } from '../../../campaign/history/trends.ts';
import { jsonText } from '../../../lib/errors.ts';

export const TRENDS_FORMAT = 'raft-sim/trends';
export const TRENDS_VERSION = 1;

/** The text of the file. Seeds are texts: JSON numbers are too small for them. */
export function trendsJson({ trends, unread }: Trends): string {
  const file = {
    format: TRENDS_FORMAT,
    formatVersion: TRENDS_VERSION,
    trends: trends.map(({ asked, ...rest }) => ({
      ...rest,
      asked: { ...asked, rules: JSON.parse(asked.rules) as unknown },
    })),
    unread: unread.map(({ code, message }) => ({ code, message })),
  };
  const plain: unknown = JSON.parse(
    JSON.stringify(file, (_, value: unknown) =>
      typeof value === 'bigint' ? String(value) : value,
    ),
  );
  return `${jsonText(plain, 1)}\n`;
}
