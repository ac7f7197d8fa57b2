/** Node's `path` for guests. It is the POSIX one on every machine, so that runs do not differ. */
import path from 'path-browserify';

// The package has null here, which would hide that the member is missing.
Reflect.deleteProperty(path, 'win32');

export default path;
