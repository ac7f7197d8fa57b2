/**
 * Types for the parts of the WebAssembly API in use. TypeScript has them only in its DOM library.
 */

export interface WasmModule {
  readonly [Symbol.toStringTag]: string;
}

export interface WasmMemory {
  /** Replaced when the memory grows. */
  readonly buffer: ArrayBuffer;
  /** A page is 64 KiB. */
  grow(pages: number): number;
}

export interface WasmGlobal {
  value: number | bigint;
}

export type WasmFunction = (...args: readonly number[]) => number;

export interface WasmInstance {
  readonly exports: Readonly<Record<string, unknown>>;
}

/** What a module imports or exports. */
export interface Described {
  readonly name: string;
  readonly kind: string;
}

interface Api {
  readonly Module: {
    new (bytes: Uint8Array): WasmModule;
    imports(module: WasmModule): readonly (Described & { readonly module: string })[];
    exports(module: WasmModule): readonly Described[];
  };
  readonly Instance: new (
    module: WasmModule,
    imports: Readonly<Record<string, Readonly<Record<string, unknown>>>>,
  ) => WasmInstance;
}

declare const WebAssembly: Api;

export const { Module, Instance } = WebAssembly;
