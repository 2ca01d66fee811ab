// wrap-ansi has its own, older copy of string-width, with a large emoji table. Ink measures with this one.
export { default } from 'string-width';
