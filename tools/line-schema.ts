/** Writes the JSON Schema of the line protocol. Run `npm run format` afterwards. */
import { writeFileSync } from 'node:fs';
import { lineSchema } from '../host/lines/testing/schema.ts';

writeFileSync('docs/reference/lines.schema.json', `${JSON.stringify(lineSchema())}\n`);
