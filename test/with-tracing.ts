/**
 * Restores the tracer that without-tracing.ts replaces. Import this before any other module of the
 * project. A file that does so never runs in a batch.
 */
import { jest } from '@jest/globals';

jest.unmock('../project/source/trace-in-child.ts');
