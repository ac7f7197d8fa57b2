/** Node's own code for `util.inspect` and `util.format`. */
import extracted from 'node-inspect-extracted';

export const { format, formatWithOptions, inspect, stripVTControlCharacters } = extracted;
