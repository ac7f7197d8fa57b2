/** Escaping and Content Security Policy helpers for all generated pages. */
import { createHash } from 'node:crypto';

/**
 * Escapes `text` for element content or a double-quoted attribute. Control and bidirectional
 * formatting characters become U+FFFD.
 */
export function escapeHtml(text: string): string {
  return text
    .replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, '\u{fffd}')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
    .replaceAll("'", '&#39;');
}

/** Returns the Content Security Policy hash source of an inline script or style. */
export function digest(text: string): string {
  return `sha256-${createHash('sha256').update(text).digest('base64')}`;
}
