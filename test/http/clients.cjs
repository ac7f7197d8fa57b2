// What each client sees of the routes in servers.cjs.
const EventEmitter = require('node:events');
const http = require('node:http');
const net = require('node:net');
const os = require('node:os');
const timers = require('node:timers/promises');
const url = require('node:url');
const util = require('node:util');
const axios = require('axios');

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const json = (body) => ({ method: 'POST', headers: { 'Content-Type': 'application/json' }, body });

function listen(events, label, emitter) {
  for (const name of ['socket', 'finish', 'response', 'data', 'end', 'close', 'aborted', 'error'])
    emitter.on(name, () => events.push(`${label} ${name}`));
}

function casesOf(at) {
  const viaAxios = (path, config) =>
    axios(at + path, config).then(({ status, data }) => [status, data]);
  const post = (path, data, config) => viaAxios(path, { method: 'post', data, ...config });
  const viaFetch = async (path, init) => {
    const response = await fetch(at + path, init);
    return [
      response.status,
      response.statusText,
      response.redirected,
      response.ok && (await response.text()),
    ];
  };
  /** Resolves to the events of a request and of its response. */
  const viaHttp = (path, options = {}, send = (request) => request.end()) =>
    new Promise((resolve) => {
      const events = [];
      const request = http.request(at + path, options, (response) => {
        let body = '';
        response.setEncoding('utf8').on('data', (chunk) => (body += chunk));
        response.on('end', () =>
          resolve([
            ...events,
            response.statusCode,
            response.statusMessage,
            response.headers['x-term'],
            body,
          ]),
        );
      });
      request.on('timeout', () => events.push('timeout'));
      request.on('error', ({ code, message }) => resolve([...events, code ?? message]));
      send(request);
    });
  /** Lets `wait` end a request on a new connection, and counts how often it does. */
  const onSocket = async (wait) => {
    let ends = 0;
    const events = await viaHttp('/text', { agent: false }, (request) =>
      request.on('socket', (socket) => wait(socket, () => [ends++, request.end()])),
    );
    return [events, ends];
  };
  const answered = {
    'axios JSON': () => post('/echo', { a: undefined, b: NaN, c: new Map([[1, 2]]), d: 'é' }),
    'axios array': () => post('/echo', [1, 2]),
    'axios reserved names': () => post('/echo', { $head: 1, $type: 2, $error: 3, $status: 4 }),
    'axios without a body parser': () => post('/bare', { term: 1 }),
    'axios over 100 kB': () => post('/echo', { a: 'x'.repeat(110_000) }).then(([status]) => status),
    'axios form': () => post('/echo', new URLSearchParams({ term: '3' })),
    'axios query': () => viaAxios('/query/n%201', { params: { term: 3 } }),
    'axios headers': () =>
      post('/raw', { a: 1 }, { headers: { 'X-Term': 3 }, auth: { username: 'a', password: 'b' } }),
    'axios text': () => viaAxios('/text'),
    'axios bytes': () => viaAxios('/bytes', { responseType: 'arraybuffer' }),
    'axios 204': () => viaAxios('/empty'),
    'axios 404': () => viaAxios('/none'),
    'axios 409': () => post('/conflict', {}),
    'axios 500': () => viaAxios('/throws'),
    'axios validateStatus': () => post('/conflict', {}, { validateStatus: () => true }),
    'axios agent': () => viaAxios('/text', { httpAgent: new http.Agent({ keepAlive: true }) }),
    'axios 307': () => post('/307', { a: 1 }),
    'axios cut': () => viaAxios('/cut'),
    'fetch JSON': () => viaFetch('/echo', json('{"a":1}')),
    'fetch spaced JSON': () => viaFetch('/raw?a=1', json('{ "a": 1.0 }')),
    'fetch bad JSON': () => viaFetch('/echo', json('{')),
    'fetch without a type': () => viaFetch('/echo', { method: 'POST', body: '{"a":1}' }),
    'fetch object as body': () => viaFetch('/raw', json({ a: 1 })),
    'fetch bytes': () => viaFetch('/raw', { method: 'PUT', body: new Uint8Array([123, 255, 0]) }),
    'fetch arrayBuffer': async () => [
      ...new Uint8Array(await (await fetch(`${at}/bytes`)).arrayBuffer()),
    ],
    'fetch Request': async () =>
      (
        await fetch(
          new Request(`${at}/raw`, {
            headers: new Headers([
              ['x-term', '1'],
              ['X-Term', '2'],
            ]),
          }),
        )
      )
        .clone()
        .json(),
    'fetch HEAD': () => viaFetch('/text', { method: 'HEAD' }),
    'fetch GET with a body': () => viaFetch('/text', { body: 'a' }),
    'fetch without a scheme': () => fetch(at.replace('http://', '')).catch(({ name }) => name),
    'fetch read twice': () =>
      fetch(`${at}/text`).then((response) => Promise.all([response.text(), response.text()])),
    'fetch 307': () => viaFetch('/307', json('{"a":1}')),
    'fetch 302': () => viaFetch('/302', json('{"a":1}')),
    'fetch manual redirect': () => viaFetch('/302', { redirect: 'manual' }),
    'fetch endless redirects': () => viaFetch('/loop'),
    'fetch aborted': () => viaFetch('/text', { signal: AbortSignal.abort() }),
    'fetch cut': () => viaFetch('/cut'),
    'http waits for connect': () => onSocket((socket, end) => socket.on('connect', end)),
    'http waits for ready': () => onSocket((socket, end) => socket.once('ready', end)),
    'http awaits connect': () =>
      onSocket((socket, end) =>
        Promise.resolve()
          .then(() => EventEmitter.once(socket, 'connect'))
          .then(end),
      ),
    'http waits if connecting': () =>
      onSocket((socket, end) => (socket.connecting ? socket.once('connect', end) : end())),
    'http looks and waits': () =>
      onSocket((socket, end) => [socket.connecting, socket.once('connect', end)]),
    'http listens in either case': () =>
      onSocket((socket, end) => socket.on('connect', end).connecting || end()),
    'http sends only if connecting': () =>
      onSocket((socket, end) => socket.connecting && socket.once('connect', end)),
    'http listens in either case, and ends later': () =>
      onSocket((socket, end) => {
        const later = () => Promise.resolve().then(end);
        return socket.on('connect', later).connecting || later();
      }),
    'http awaits connect beside another listener': () =>
      onSocket((socket, end) =>
        Promise.resolve(socket.on('connect', () => {})).then(() => socket.once('connect', end)),
      ),
    'http parts': () => viaHttp('/parts'),
    'http whole body': () => viaHttp('/raw', { method: 'post' }, (request) => request.end('é')),
    'http chunks': () =>
      viaHttp('/raw', { method: 'POST' }, (request) =>
        request.write('a', () => request.end('62', 'hex')),
      ),
    'http pipe': () => viaHttp('/pipe', { method: 'POST' }, (request) => request.end('abc')),
    'http object as body': () => viaHttp('/raw', { method: 'POST' }, (request) => request.end({})),
    'http undefined header': () => viaHttp('/raw', { headers: { a: undefined } }),
    'http late header': () => viaHttp('/late-header'),
    'http destroyed': () => viaHttp('/text', {}, (request) => request.end().destroy()),
    'http timeout of the server': () => viaHttp('/impatient'),
    'http space in the path': () => viaHttp('', { path: '/a b' }),
    'http newline in a header': () => viaHttp('/raw', { headers: { a: 'b\n' } }),
    'http space in the method': () => viaHttp('/raw', { method: 'A B' }),
    'http timeout as text': () => viaHttp('/text', { timeout: '100' }),
    'http timeout NaN': () => viaHttp('/text', { timeout: NaN }),
    'http timeout null': () => viaHttp('/text', { timeout: null }),
    'http options as an agent': () => viaHttp('/text', { agent: { keepAlive: true } }),
    'http host as a number': () => viaHttp('/text', { hostname: 1 }),
    'http large port': () => viaHttp('/text', { port: 300_001 }),
    'http other protocol': () => viaHttp('/text', { protocol: 'localhost:' }),
    'http listen on NaN': () => http.createServer().listen(NaN),
    'http GET with a bare body': () =>
      viaHttp('/slow', {}, (request) => request.end('{}')).then(([status]) => status),
    'http events': () =>
      new Promise((resolve) => {
        const [client, server] = [[], []];
        const own = http.createServer((request, response) => {
          const { socket, headersDistinct } = request;
          server.push(
            socket.closed,
            socket.pending,
            socket.address().port === own.address().port,
            headersDistinct['content-length'],
          );
          listen(server, 'request', request);
          listen(server, 'response', response);
          request.on('close', () => response.end('b'));
        });
        own.listen(0, '127.0.0.1', () => {
          const request = http.request(`http://127.0.0.1:${own.address().port}`, {
            method: 'POST',
          });
          listen(client, 'request', request);
          request.end('a').on('response', (response) => {
            listen(client, 'response', response);
            response.on('close', () => setImmediate(resolve, [client, server]));
          });
        });
      }),
    'fetch null options': () => viaFetch('/text', null),
    'fetch newline in a header': () => viaFetch('/text', { headers: { a: 'b\nc' } }),
    'fetch space in a name': () => viaFetch('/text', { headers: { 'a b': 'c' } }),
    'fetch credentials': () => fetch(at.replace('//', '//a:b@')),
    'fetch unknown redirect': () => viaFetch('/text', { redirect: true }),
    'fetch controller as signal': () => viaFetch('/text', { signal: new AbortController() }),
    'fetch delay as text': () => AbortSignal.timeout('250'),
    'fetch fractional delay': () => AbortSignal.timeout(2.5),
    'fetch wrong length': () =>
      viaFetch('/none', { method: 'POST', body: 'a', headers: { 'content-length': 2 } }),
    'fetch no body': async () => (await fetch(`${at}/empty`)).body,
    'fetch body': async () => {
      const response = await fetch(`${at}/text`);
      const copy = new Response(response.body);
      return [response.type, await copy.clone().text(), await copy.text(), response.bodyUsed];
    },
    'fetch low status': () => new Response('', { status: 99 }),
    'timers delay as text': () => timers.setTimeout('5'),
    'timers interval as text': () => timers.setInterval('5').next(),
    'process output': () => [process.stdout.cork(), process.stdout.uncork()].length,
    'machine figures': () => [
      os.freemem() < os.totalmem(),
      os.loadavg().length,
      os.uptime() >= 0,
      Object.keys(process.cpuUsage()),
    ],
    'util.styleText': () => util.stripVTControlCharacters(util.styleText('red', 'a')),
    tags: () => [AbortSignal.abort(), new Headers(), new Response()].map(String),
    'DOMException codes': () => [DOMException.ABORT_ERR, DOMException.DATA_CLONE_ERR],
    'Buffer slices': () => [Buffer.from('abc').hexSlice(1), Buffer.alloc(4).utf8Write('é')],
    Intl: () => [
      new Intl.NumberFormat('de').format(1234.5),
      Intl.DateTimeFormat().format() === Intl.DateTimeFormat().format(Date.now()),
    ],
    'util.parseArgs': () =>
      util.parseArgs({ args: ['-p1'], options: { port: { type: 'string', short: 'p' } } }),
    // oxlint-disable-next-line no-underscore-dangle -- this is Node's name
    'util._extend': () => util._extend({ a: 1 }, { b: 2 }),
    'net addresses': () =>
      ['1.2.3.4', '1.2.3.400', '::1', '1:2', 'n1'].map((each) => net.isIP(each)),
    'url.format': () =>
      [
        url.parse('http://a:b@c:1/d?e#f'),
        { protocol: 'http', hostname: 'a', port: 1, pathname: 'b', query: { c: 2 } },
      ].map((each) => url.format(each)),
    'url.resolve': () => [url.resolve('http://a/b/c', '../d'), url.resolve('/a/b', 'c')],
  };
  const waiting = {
    'axios slow handler': () => viaAxios('/slow'),
    'axios timeout': () => viaAxios('/silent', { timeout: 100 }),
    'axios signal': () => viaAxios('/silent', { signal: AbortSignal.timeout(100) }),
    'axios lost reply': () => viaAxios('/lost', { timeout: 800 }),
    'fetch slow handler': () => viaFetch('/slow'),
    'fetch lost reply': () => viaFetch('/lost', { signal: AbortSignal.timeout(800) }),
    'http timeout that is ignored': () => viaHttp('/slow', { timeout: 20 }),
    'http lost reply': () =>
      viaHttp('/lost', {}, (request) =>
        request.setTimeout(800, () => request.destroy(new Error('late'))).end(),
      ),
    'no reply and no timeout': () =>
      Promise.race([viaHttp('/silent'), sleep(1_200).then(() => 'still waiting')]),
    'headers of the platform': async () => (await fetch(`${at}/text`)).headers.has('date'),
  };
  const stopping = {
    'lost replies were handled once': async () => [
      await viaFetch('/count'),
      await viaHttp('/stop'),
      await sleep(100),
    ],
  };
  const stopped = {
    'axios stopped server': () => viaAxios('/text'),
    'fetch stopped server': () => viaFetch('/text'),
    'http stopped server': () => viaHttp('/text'),
  };
  return [answered, waiting, stopping, stopped];
}

/** Runs all cases against the server at the URL `at`, and resolves to their outcomes as JSON. */
module.exports = async (at) => {
  const outcomes = {};
  const record = async ([name, run]) => {
    try {
      outcomes[name] = await run();
    } catch (error) {
      outcomes[name] = {
        name: error.name,
        code: error.response?.status ?? error.cause?.code ?? error.code,
      };
    }
  };
  for (const stage of casesOf(at)) await Promise.all(Object.entries(stage).map(record));
  return JSON.stringify(outcomes);
};
