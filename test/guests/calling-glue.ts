/** A guest that calls the other servers and applies their replies once all calls have settled. */
import type { Guest, Runtime } from '../../host/realm/runtime.ts';

export default function boot({ id, peers, call, apply }: Runtime): Guest {
  let hasAsked = false;
  async function ask(): Promise<void> {
    if (id !== 1 || hasAsked) return;
    hasAsked = true;
    const others = peers.filter((peer) => peer !== id);
    const asked = others.map((peer) => call(peer, { type: 'number', of: peer }, 500));
    const numbers = await Promise.allSettled(asked);
    apply(
      1,
      numbers.map((each) => (each.status === 'fulfilled' ? each.value : String(each.reason))),
    );
  }
  setTimeout(() => void ask(), 10);
  return {
    receive() {
      throw new Error('all messages are those of calls');
    },
    // One answers at once, one later, and the last one too late.
    async answer(_, request) {
      const { of } = request as { readonly of: number };
      if (of > 2) await new Promise((done) => setTimeout(done, (of - 2) * 300));
      return { of, square: of * of };
    },
    propose: () => false,
    show: () => ({ role: 'follower', term: 0 }),
  };
}
