/** Generated lines of a server log. */
export const startMs = Date.UTC(2026, 2, 1);

export function logLine(atMs: number, level: string, msg: string, fields = {}): string {
  return JSON.stringify({ level, ts: new Date(atMs).toISOString(), caller: 'etcdserver/server.go:1', msg, ...fields });
}

/** A different word for each number. It has no digits, which the log reader ignores when it compares messages. */
export function wordOf(count: number): string {
  return count.toString(20).replace(/./g, (digit) => String.fromCharCode(103 + parseInt(digit, 20)));
}

/** The `i`th line of a flood. */
export const floods = {
  info: (atMs: number, i: number) => logLine(atMs, 'info', 'storing new hash', { hash: i }),
  slowReads: (atMs: number, i: number) =>
    logLine(atMs, 'warn', 'apply request took too long', {
      ...{ took: '120ms', prefix: 'read-only range ' },
      ...{ request: `key:"${wordOf(i)}" `, response: 'range_response_count:1 size:50' },
    }),
  clients: (atMs: number, i: number) =>
    logLine(atMs, 'warn', 'rejected connection on client endpoint', {
      ...{ 'remote-addr': `10.0.${i >> 8}.${i & 255}:4000`, error: 'EOF' },
    }),
  unknown: (atMs: number, i: number) => logLine(atMs, 'warn', `odd ${wordOf(i)}`),
  restarts: (atMs: number) => logLine(atMs, 'info', 'starting an etcd server', { 'local-member-id': 'a1a1a1a1a1a1' }),
  members: (atMs: number, i: number) =>
    logLine(atMs, 'info', 'starting an etcd server', { 'local-member-id': (0x100000 + i).toString(16) }),
};

/** Five lines a second. */
export function flood(kind: keyof typeof floods, length: number, fromMs = startMs): string[] {
  return Array.from({ length }, (_, i) => floods[kind](fromMs + i * 200, i));
}
