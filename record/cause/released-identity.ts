/**
 * Journals of version 0.5.0 hold digests of the words of a diagnosis. This derives those words, so
 * that their counts of known failures still add up with those of later shards. It is frozen, and is the only
 * code that reads the sentences of a diagnosis.
 */
import type { Fingerprint } from './identity.ts';
import { inputOf, type Steps } from './steps.ts';

const MISTAKES = {
  'older request': 'acted on a request of an earlier term',
  'older reply': 'acted on a reply of an earlier term',
  'joint quorum': 'counted a joint quorum',
};

export function releasedDiagnosis(steps: Steps, fingerprint: Fingerprint): string {
  const { finding, step, mistake, input, truncates, rule } = fingerprint;
  if (mistake !== undefined) return MISTAKES[mistake];
  const says = step ? [inputOf(step), ...steps.sentBy(step.number).map((each) => each.says)] : [];
  const text = says.reduce((rest, each) => rest.replace(each, ''), finding?.text ?? '');
  const words = [
    firstClause(asReleased(text)),
    input && `on a ${input}`,
    truncates && 'and truncated its log',
    rule && `[${rule}]`,
  ];
  return words.filter(Boolean).join(' ');
}

/** Version 0.5.0 wrote `5/2` where these sentences now have words, and had a shorter name for a match index. */
function asReleased(text: string): string {
  return text
    .replaceAll(/\bentry (\d+)(?: of term \d+)? \(([^)]*)\)/g, '$1 $2')
    .replaceAll(
      /\b(from|to|own|at|holds|of|appended) (?:entry |index )?(\d+) of term \d+/g,
      '$1 $2',
    )
    .replaceAll(/\b(ends at|its log up to) index /g, '$1 ')
    .replaceAll(/(its entry \d+) of term \d+/g, '$1')
    .replaceAll('its match index for', 'match of');
}

/** The words of a sentence's first clause, without servers, values, roles and configurations. */
function firstClause(text: string): string {
  const [clause = ''] = text
    .replaceAll(/(?:,|,? and) n[0-9]+\b|with learners?/g, '')
    .split(/[,;:]/);
  return clause
    .split(' ')
    .filter((word) => /^(?!follower|candidate)(?:[a-z]+|`\w+`)$/.test(word))
    .join(' ');
}
