// Lists the members of Node's modules, classes and globals, and looks them up in a realm.

/** Only Node's own code can name the symbols that are neither registered nor well known. */
function nameOf(key) {
  if (typeof key === 'string') return key;
  return Symbol.keyFor(key) || key.description.startsWith('Symbol.') ? `[${key.description}]` : [];
}

function keyOf(name) {
  const [, known] = /^\[(?:Symbol\.|nodejs\.(?=dispose|asyncDispose))(.*)\]$/.exec(name) ?? [];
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
const NAMESPACE = /^(?:[A-Z]\w*[a-z]\w*|console|crypto|performance|process|promises|types)$/;

/** Returns the path of each member, as a list of names. */
exports.list = (roots) => {
  const visit = (owner, path) =>
    namesOf(owner).flatMap((name) => {
      const member = [...path, name];
      const isRoot = path.length === 1;
      if (name.startsWith('_') && !(isRoot && typeof owner[name] === 'function')) return [];
      if (name === 'prototype') return visit(owner.prototype, member);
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
        const isInstance = (each) =>
          Object.prototype.isPrototypeOf.call(owner.prototype ?? {}, each);
        owner = (key === 'prototype' && instances.find(isInstance)) || owner[key];
      } catch (error) {
        // The test's host throws this when the realm asks it about a gap.
        if (error === 'gap') return false;
        throw error;
      }
      if (owner === undefined) return true;
    }
    return false;
  });
