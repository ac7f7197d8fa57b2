/** An adapter that loops forever on a proposal. */
import type { Guest, Runtime } from '../../host/index.ts';
import boot from './glue.ts';

export default function spin(runtime: Runtime): Guest {
  const guest = boot(runtime);
  return {
    ...guest,
    propose: () => {
      for (;;);
    },
  };
}
