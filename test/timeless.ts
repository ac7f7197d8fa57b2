/** Removes the row on speed, which may span several lines, from a report. */
export function withoutSpeed(report: string): string {
  return report.replace(/^ +Speed .*\n?(?: {13}\S.*\n)*/m, '');
}
