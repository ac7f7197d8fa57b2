/** Node's `querystring` for guests. */
export { default } from 'querystring-es3';
