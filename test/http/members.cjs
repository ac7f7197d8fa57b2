// Lists the members of Node's modules, classes and globals, and looks them up. Node and a realm both run this.

/** Only Node's own code can name the symbols that are neither registered nor well known. */
function nameOf(key) {
  if (typeof key === 'string') return key;
  return Symbol.keyFor(key) || key.description.startsWith('Symbol.') ? `[${key.description}]` : [];
}

function keyOf(name) {
  const [, known] = /^\[Symbol\.(.*)\]$/.exec(name) ?? [];
  return known ? Symbol[known] : name.startsWith('[') ? Symbol.for(name.slice(1, -1)) : name;
}

const OF_FUNCTIONS = new Set(['arguments', 'caller', 'constructor', 'length', 'name', 'super_']);

function namesOf(owner) {
  if ([null, Object.prototype, Function.prototype].includes(owner)) return [];
  const own = Reflect.ownKeys(owner).flatMap(nameOf);
  // The statics of a parent class are listed with that class.
  const inherited = typeof owner === 'function' ? [] : namesOf(Object.getPrototypeOf(owner));
  return [...new Set([...own, ...inherited])].filter((name) => !OF_FUNCTIONS.has(name));
}

/** These objects hold functions. Any other object among the members is data. */
const NAMESPACE =
  /^(?:[A-Z]\w*[a-z]\w*|console|constants|crypto|performance|process|promises|types)$/;

/**
 * Calls `use` with an instance of each class that keeps members in fields. Adds to `roots` the classes that
 * no module exports.
 */
exports.withInstances = async (roots, use) => {
  const { crypto, fs, http, https, readline, stream, string_decoder } = roots;
  const file = await fs.promises.open('file', 'w');
  const [timeout, immediate] = [setTimeout(() => {}), setImmediate(() => {})];
  roots.unexported = {
    FileHandle: file.constructor,
    Immediate: immediate.constructor,
    Timeout: timeout.constructor,
  };
  const interfaces = [readline, roots['readline/promises']].map((each) =>
    each.createInterface(new stream.PassThrough()),
  );
  for (const each of interfaces) each.close();
  const others = [
    file,
    immediate,
    timeout,
    ...interfaces,
    fs.statSync('.'),
    fs.readdirSync('.', { withFileTypes: true })[0],
    crypto.createHash('md5'),
    new http.Agent(),
    new https.Agent(),
    new string_decoder.StringDecoder(),
    new AbortController(),
    AbortSignal.abort(),
    new Event('a'),
    new Request('http://a'),
    new Response(),
    new TextDecoder(),
    new TextEncoder(),
  ];
  const server = http.createServer((request, response) => {
    use([server, request, response, client, request.socket, ...others]);
    response.end();
    server.close();
  });
  let client;
  server.listen(0, '127.0.0.1', () => {
    client = http.get({ host: '127.0.0.1', port: server.address().port, agent: false });
  });
};

/** The first of `instances` whose class is `owner`, or else derives from it. */
const instanceOf = ({ prototype }, instances) =>
  instances.find((each) => Object.getPrototypeOf(each) === prototype) ??
  instances.find((each) => Object.prototype.isPrototypeOf.call(prototype ?? {}, each));

/** Returns the path of each member, as a list of names. The fields of `instances` count for their prototypes. */
exports.list = (roots, instances = []) => {
  const visit = (owner, path) =>
    namesOf(owner).flatMap((name) => {
      const member = [...path, name];
      const isRoot = path.length === 1;
      if (name.startsWith('_') && !(isRoot && typeof owner[name] === 'function')) return [];
      if (name === 'prototype') {
        const instance = instances.find((each) => Object.getPrototypeOf(each) === owner.prototype);
        return visit(instance ?? owner.prototype, member);
      }
      const hasMembers = isRoot && NAMESPACE.test(name) && Object(owner[name]) === owner[name];
      return [member, ...(hasMembers ? visit(owner[name], member) : [])];
    });
  return Object.entries(roots).flatMap(([name, root]) => visit(root, [name]));
};

/**
 * Returns the paths that lead neither to a member nor to a named gap. A substitute may keep in a field what
 * Node has a getter for, so `instances` stand for the prototypes of their classes.
 */
exports.findSilent = (roots, instances, paths) =>
  paths.filter(([root, ...names]) => {
    let owner = roots[root];
    for (const key of names.map(keyOf)) {
      if (typeof owner === 'function' && owner.name === 'refused') return false;
      try {
        if (key === keyOf(names.at(-1)) && key in owner) return false;
        owner = (key === 'prototype' && instanceOf(owner, instances)) || owner[key];
      } catch (error) {
        // The test's host throws this when the realm asks it about a gap.
        if (error === 'gap') return false;
        throw error;
      }
      if (owner === undefined) return true;
    }
    return false;
  });
