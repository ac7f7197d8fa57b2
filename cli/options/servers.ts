/** `--servers`, and its former name `--peers`. */
import { Option, type Command } from 'commander';

/** The value is stored as `peers`, which is its name in files and in code. */
export class ServersOption extends Option {
  constructor(value: string, description: string, flag = '--servers') {
    super(`${flag} <${value}>`, description);
  }

  override attributeName(): string {
    return 'peers';
  }
}

/** Adds `--peers` to a command that has `--servers`. */
export function addPeersAlias(command: Command): void {
  const servers = command.options.find((option) => option instanceof ServersOption);
  if (servers === undefined) return;
  const alias = new ServersOption('N', 'the former name of --servers', '--peers');
  command.addOption(alias.argParser(servers.parseArg!).hideHelp());
}
