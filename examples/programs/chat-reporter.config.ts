/**
 * A configuration with a reporter of its own, which posts to a chat whenever a campaign does not pass.
 */
import { defineConfig, type Reporter } from 'raft-sim';

const chat: Reporter = {
  async onEnd({ title, verdict }) {
    if (verdict === 'passed') return;
    await fetch('https://chat.example.com/hook', { method: 'POST', body: title });
  },
};

export default defineConfig({ reporters: ['console', chat] });
