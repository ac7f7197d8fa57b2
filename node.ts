/**
 * The root entry point as Node loads it, with which `fuzz()` reports the user's functions. The package
 * selects it by the condition `node-addons`, because bundlers for a realm or a server also set `node`.
 */
import { explainResult, locateEvents } from './project/source/locate.ts';
import { findTemplateRaft } from './project/source/template.ts';
import { useNodeParts } from './api/fuzz.ts';

export * from './index.ts';

useNodeParts({ locate: locateEvents, explainResult, findTemplateRaft });
