/** A control character in a user's text could hide or reverse our own words, so the page escapes it. */
import type { VNode } from 'preact';
import { printable } from '../../../lib/errors.ts';

/** Escapes control characters, except tabs and line ends. */
export function visibleText(text: string): string {
  return text.replaceAll(/(?![\t\n]|\r$)[\p{Cc}\p{Bidi_Control}]/gmu, (each) => printable(each));
}

/** Preact calls this hook for each element and text that it creates, so no component can forget it. */
export function escapeNode(node: VNode | { type: null; props: unknown }): void {
  if (typeof node.props === 'string') node.props = visibleText(node.props);
  if (typeof node.type !== 'string') return;
  for (const name of ['title', 'aria-label', 'aria-valuetext', 'placeholder']) {
    const value: unknown = Reflect.get(node.props, name);
    if (typeof value === 'string') Reflect.set(node.props, name, visibleText(value));
  }
}
