/** The option `--servers`. */
import { Option } from 'commander';

/** The value is stored as `peers`, which is its name in files and in code. */
export class ServersOption extends Option {
  constructor(value: string, description: string) {
    super(`--servers <${value}>`, description);
  }

  override attributeName(): string {
    return 'peers';
  }
}
