/** The async class as a peer. */
import { hostRaft } from '../../../host/index.ts';

export const peer = await hostRaft({
  name: 'class',
  entry: new URL('./adapter.ts', import.meta.url),
  acknowledges: 'committed',
  showsLog: true,
});
