/**
 * Replays calls by different users, and compares the responses with those recorded from etcd.
 * test/node/recorded/auth.json holds the recording and describes its format.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { bytesOf } from '../../../src/api/json/json-reader.ts';
import { fieldsOf } from '../../../src/api/json/fields.ts';
import { messages } from '../../../src/api/gen/field-tables.ts';
import { KV, type Method, methodByPath } from '../../../src/api/methods.ts';
import { utf8 } from '../../../src/base/bytes.ts';
import { InnerCalls, type Origin } from '../../../src/node/rpc/inner-calls.ts';
import { JwtTokens } from '../../../src/node/rpc/jwt-tokens.ts';
import { callRules, routesOf } from '../../../src/node/rpc/routes.ts';
import { encodeClusterVersion } from '../../../src/node/state/raft-request.ts';
import { RequestField } from '../../../src/node/state/request-fields.ts';
import { RpcRig } from './rig.ts';

type Json = Readonly<Record<string, unknown>>;
type Reply = readonly [code: number, message: string, hasData: boolean];
/** By reply: the callers that get it. */
type Answers = Readonly<Record<string, string>>;

interface Case {
  readonly call: string;
  readonly case: string;
  readonly before?: readonly (readonly [call: string, request: Json])[];
  readonly request: Json;
  readonly event?: string;
  readonly answers: Answers;
  readonly nospace?: Answers;
}

interface Recorded {
  readonly state: {
    readonly leases: { readonly ttl: number; readonly ids: readonly number[] };
    readonly keys: readonly (readonly [key: string, value: string, lease: number])[];
    readonly roles: Readonly<Record<string, Json | null>>;
    readonly users: Readonly<Record<string, readonly string[]>>;
  };
  readonly replies: Readonly<Record<string, Reply>>;
  readonly cases: readonly Case[];
}

const file = new URL('../recorded/auth.json', import.meta.url);
const recorded = JSON.parse(readFileSync(file, 'utf8')) as Recorded;

type AnyMethod = Method<unknown, unknown>;
const methodsByName = new Map(
  [...methodByPath.values()].map((each) => [`${each.service.split('.')[1]}.${each.name}`, each]),
);

/** The file has bytes as text. */
function withBase64(message: string, json: Json): Json {
  const convert = (type: string, value: unknown): unknown => {
    if (Array.isArray(value)) return value.map((each) => convert(type, each));
    if (type in messages) return withBase64(type, value as Json);
    return type === 'bytes' ? Buffer.from(value as string).toString('base64') : value;
  };
  const { byName } = fieldsOf(message);
  return Object.fromEntries(
    Object.entries(json).map(([name, value]) => [name, convert(byName.get(name)!.type, value)]),
  );
}

const nothing = { onApplied: () => {}, onFailed: () => {} };
const empty = { header: undefined, watch_id: 0n };

/** Whether a response says anything beyond its header. */
function hasData(value: unknown): boolean {
  if (value instanceof Uint8Array || typeof value === 'string' || Array.isArray(value)) {
    return value.length > 0 && (!Array.isArray(value) || value.some((each) => hasData(each)));
  }
  if (typeof value !== 'object' || value === null) return Boolean(value);
  if ('TTL' in value && Number(value.TTL) <= 0) return false; // there is no such lease
  if ('responses' in value) return hasData(value.responses);
  return Object.entries({ ...value, ...empty }).some(([name, each]) => name !== '$case' && hasData(each));
}

class Player {
  readonly rig = new RpcRig({
    tokens: (simple) => ({
      issue: (user, revision) => simple.issue(user, revision),
      infoOf: (token) => jwts.infoOf(token) ?? simple.infoOf(token),
      isLate: (token) => simple.isLate(token),
    }),
  });
  readonly #calls = new InnerCalls(routesOf(this.rig.service));
  #played = 0;
  /** After it, the state is no longer the recorded one. */
  #entries = 0;

  /** With the log of another one that is fresh. */
  static from(log: readonly Uint8Array[]): Player {
    const player = new Player();
    player.rig.replay(log);
    player.#begin();
    return player;
  }

  static async create(isFull: boolean): Promise<Player> {
    const player = new Player();
    await player.#prepare(isFull);
    player.#begin();
    return player;
  }

  constructor() {
    const { memberId } = this.rig.status;
    const context = utf8(`{"id":${memberId},"name":"default","peerURLs":["http://127.0.0.1:2380"]}`);
    this.rig.changeMember({ type: 0, nodeId: memberId, context }, nothing);
    this.rig.propose(RequestField.clusterVersionSet, encodeClusterVersion('3.7.0'), nothing);
    this.rig.settle();
    this.rig.log.length = 0;
  }

  #begin(): void {
    for (const name of Object.keys(recorded.state.users)) this.rig.tokens.onAuthenticated(name, tokenOf(name));
    this.#entries = this.rig.log.length;
  }

  get isFresh(): boolean {
    return this.rig.log.length === this.#entries;
  }

  async #prepare(isFull: boolean): Promise<void> {
    const { leases, keys, roles, users } = recorded.state;
    for (const ID of leases.ids) await this.#root('Lease.LeaseGrant', { ID, TTL: leases.ttl });
    for (const [key, value, lease] of keys) await this.#root('KV.Put', { key, value, lease });
    for (const [name, perm] of Object.entries(roles)) {
      await this.#root('Auth.RoleAdd', { name });
      if (perm !== null) await this.#root('Auth.RoleGrantPermission', { name, perm });
    }
    for (const [name, granted] of Object.entries(users)) {
      const password = name === 'nopass' ? { options: { no_password: true } } : { password: name };
      await this.#root('Auth.UserAdd', { name, ...password });
      for (const role of granted) await this.#root('Auth.UserGrantRole', { user: name, role });
    }
    if (isFull) await this.#root('Maintenance.Alarm', { action: 1, memberID: 1, alarm: 1 });
    await this.#root('Auth.AuthEnable', {});
  }

  async #root(call: string, request: Json): Promise<number> {
    const { reply, revision } = await this.#call(call, request, byToken(`${tokenOf('root')}.1`));
    expect(reply.slice(0, 2), call).toEqual([0, '']);
    return revision;
  }

  async play({ call, before = [], request, event }: Case, caller: string): Promise<Reply> {
    let revision = 0;
    for (const [name, each] of before) revision = await this.#root(name, each);
    const whole = JSON.parse(JSON.stringify(request).replace('"$rev"', String(revision))) as Json;
    return (await this.#call(call, whole, await this.#originOf(caller), event)).reply;
  }

  /** Users come by token, by JWT and by certificate in turn. */
  async #originOf(caller: string): Promise<Origin> {
    const { revision } = this.rig.state.auth;
    const old = oldJwts[caller];
    if (old !== undefined) return byToken(await jwtOf(old, revision - 1));
    if (caller === 'anonymous') return byCertificate(null);
    if (caller === 'certnobody') return byCertificate('nobody');
    if (caller === 'badtoken') return byToken('made-up');
    const way = this.#played++ % 3;
    if (way === 0) return byCertificate(caller);
    return byToken(way === 1 ? `${tokenOf(caller)}.1` : await jwtOf(caller, revision));
  }

  async #call(
    name: string,
    request: Json,
    origin: Origin,
    event?: string,
  ): Promise<{ readonly reply: Reply; readonly revision: number }> {
    const method = methodsByName.get(name) as AnyMethod;
    const answers: Json[] = [];
    let end: Reply | null = null;
    const call = this.#calls.start(method, origin, {
      onMessage: (bytes) => answers.push(method.response.decode(bytes) as Json) > 0,
      onEnd: (code, message) => (end = [code, message, answers.some(hasData)]),
    });
    call.sendRequest(bytesOf(method.request.name, JSON.stringify(withBase64(method.request.name, request))));
    const isDone = (): boolean => end !== null || (method.serverStreaming && answers.some(saysMore));
    // Passwords need a thread; streams and locks may have nothing to say.
    const turnsMax = method.service === 'etcdserverpb.Auth' ? 100_000 : 20;
    for (let i = 0; !isDone() && i < turnsMax; i++) {
      this.rig.settle();
      if (name === 'KV.Compact') await this.rig.finishWork();
      if (event !== undefined && i === 0) this.#put(event);
      await new Promise((resolve) => setImmediate(resolve));
    }
    call.cancel();
    const header = answers[0]?.['header'] as { readonly revision: number } | undefined;
    return { reply: end ?? openReply(method, answers), revision: header?.revision ?? 0 };
  }

  #put(key: string): void {
    const bytes = KV.Put.request.encode({ key: utf8(key), value: utf8('n') });
    this.rig.propose(RequestField.put, bytes, nothing, this.rig.tokens.infoOf(`${tokenOf('root')}.1`)!);
  }
}

/** A watch begins with a response that says only that. */
function saysMore(response: Json): boolean {
  return hasData({ ...response, created: false });
}

/** Of a call that goes on. */
function openReply(method: AnyMethod, answers: readonly Json[]): Reply {
  if (!method.serverStreaming) return [4, '', false];
  const reason = answers.find((each) => each['canceled'] === true)?.['cancel_reason'];
  return typeof reason === 'string' ? [0, reason, false] : [0, '', answers.some(saysMore)];
}

function tokenOf(user: string): string {
  return user.padEnd(16, 'x');
}

const jwts = new JwtTokens({ method: 'HS256', privateKey: Buffer.from('secret'), publicKey: null }, 60_000, () => 0);
/** Users whose tokens are from before the last change. */
const oldJwts: Readonly<Record<string, string>> = { jwtdeleted: 'deleted', jwtold: 'reader', jwtoldroot: 'root' };

async function jwtOf(user: string, revision: number): Promise<string> {
  return (await jwts.issue(user, revision)) as string;
}

function byToken(token: string): Origin {
  return { ...byCertificate(null), metadata: [['token', token]] };
}

function byCertificate(tlsSubject: string | null): Origin {
  const peer = { address: '127.0.0.1:1', tlsSubject, isSecure: true };
  return { metadata: [], authority: '127.0.0.1', peer, deadlineMs: Infinity };
}

/** Whatever needs a user refuses old tokens. */
function withOldTokens(answers: Answers): Answers {
  const own = Object.keys(answers).find(
    (reply) => reply.includes('no user') && answers[reply]!.startsWith('anonymous'),
  );
  return own === undefined
    ? answers
    : { ...answers, [own.replace('no user', 'old token')]: Object.keys(oldJwts).join(' ') };
}

const servedCalls = [...new Set(recorded.cases.map(({ call }) => call))].filter((call) =>
  callRules.has(methodsByName.get(call)!.path),
);

describe.each([
  { state: 'while no alarm is active', isFull: false },
  { state: 'while the NOSPACE alarm is active', isFull: true },
])('with authentication enabled, $state', ({ isFull }) => {
  const log = Player.create(isFull).then(({ rig }) => [...rig.log]);
  it.each(servedCalls)(
    '%s allows or denies each kind of user with the same response that was recorded from etcd',
    async (call) => {
      let player = Player.from(await log);
      for (const each of recorded.cases.filter((one) => one.call === call)) {
        const answers = isFull ? each.nospace : each.answers;
        for (const [reply, callers] of Object.entries(withOldTokens(answers ?? {}))) {
          for (const caller of callers.split(' ')) {
            if (!player.isFresh) player = Player.from(await log);
            const answer = await player.play(each, caller);
            expect({ case: each.case, caller, answer }).toEqual({
              case: each.case,
              caller,
              answer: recorded.replies[reply],
            });
          }
        }
      }
    },
  );
});
