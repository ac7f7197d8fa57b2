/** Node's `path` for guests. It is the POSIX one on every machine, so that runs do not differ. */
export { default } from 'path-browserify';
