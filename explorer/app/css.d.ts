/** The bundler combines imported style sheets into one file. */
declare module '*.css' {}
