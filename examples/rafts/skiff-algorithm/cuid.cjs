/** Replaces the package `cuid`, which fingerprints the browser or the machine. */
module.exports = () => `c${Math.random().toString(36).slice(2)}`;
