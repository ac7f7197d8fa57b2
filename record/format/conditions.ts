/** Describes the conditions that hold throughout a run, for the row `Throughout` of every report. */
import type { SimulationConfig } from '../../sim/schedule/config.ts';

/** Returns a phrase for each condition of the network, the disks, the service and the clocks. */
export function describeConditions({
  network,
  disk,
  service,
  clocks,
  adversaries,
}: SimulationConfig): string[] {
  const { lossPpm, duplicatePpm, stragglerPpm, stragglerMaxUs } = network;
  const words: (string | false)[] = [
    lossPpm > 0 && `${lossPpm / 10_000} % of messages lost`,
    duplicatePpm > 0 && `${duplicatePpm / 10_000} % duplicated`,
    stragglerPpm > 0 && `${stragglerPpm / 10_000} % delayed by up to ${stragglerMaxUs / 1_000} ms`,
    network.transport === 'connections' && 'messages travel on connections',
    network.transport !== 'connections' && !network.fifo && 'messages may be reordered',
    disk.onCrash === 'lose' && 'crashes lose unfinished writes',
    disk.onCrash === 'tear' && 'crashes lose and tear unfinished writes',
    service.snapshotEvery > 0 && `a snapshot every ${service.snapshotEvery} entries`,
    clocks.ratePpm.some((rate) => rate !== 0) && `clock rates (ppm) ${clocks.ratePpm.join(' ')}`,
    ...adversaries.map(({ name }) => `adversary ${name}`),
  ];
  return words.filter((word) => word !== false);
}
