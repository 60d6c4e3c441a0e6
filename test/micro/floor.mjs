// The least that a Node program can do for a gRPC put: it sends or answers fixed bytes, and reads only frame headers.
// What bench needs beyond this is our own cost. `npm run bench:peers` and `npm run bench:null` use it.
//
//   node floor.mjs send PORT SECONDS [RATE]   1,000 puts in flight on 100 connections, or RATE puts/s on 50
//   node floor.mjs answer PORT
import { connect, createServer } from 'node:net';

const Type = { data: 0, headers: 1, settings: 4, ping: 6, windowUpdate: 8 };
const Flag = { endStream: 1, ack: 1, endHeaders: 4 };
const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

function frame(type, flags, payload = []) {
  const { length } = payload;
  return Buffer.from([length >> 16, length >> 8, length, type, flags, 0, 0, 0, 0, ...payload]);
}

/** A connection window of 2 GB, which no measurement uses up. */
const greeting = Buffer.concat([frame(Type.settings, 0), frame(Type.windowUpdate, 0, [0x7f, 0xfe, 0, 0])]);
const message = (bytes) => [0, 0, 0, bytes.length >> 8, bytes.length, ...bytes];

/** The header block that adds these fields to HPACK's dynamic table, and the one that refers to them (RFC 7541, 6). */
function headerBlocks(fields, firstIndex) {
  const text = (value) => [value.length, ...Buffer.from(value)];
  const entries = Object.entries(fields);
  return [
    entries.flatMap(([name, value]) => [0x40, ...text(name), ...text(value)]),
    entries.map((_, i) => 0x80 | (firstIndex - i)),
  ];
}

const output = Buffer.alloc(65_536);

/** Writes `frames` once for each stream. The first stream of a connection gets `first` instead. */
function write(socket, streams, [first, later]) {
  const into = socket.writableLength === 0 ? output : Buffer.alloc(output.length);
  let at = 0;
  for (const stream of streams) {
    for (const each of stream === 1 ? first : later) {
      into.set(each, at);
      into.writeUInt32BE(stream, at + 5);
      at += each.length;
    }
  }
  if (at > 0) socket.write(into.subarray(0, at));
}

/** Returns a function that takes each chunk, and returns the streams that ended in it. */
function frameReader(socket) {
  let rest = null;
  return (chunk) => {
    const bytes = rest === null ? chunk : Buffer.concat([rest, chunk]);
    const ended = [];
    let at = bytes[0] === preface[0] ? preface.length : 0;
    for (let end; at + 9 <= bytes.length && (end = at + 9 + bytes.readUIntBE(at, 3)) <= bytes.length; at = end) {
      const [type, isSet] = [bytes[at + 3], (bytes[at + 4] & 1) === 1];
      if (type <= Type.headers && isSet) ended.push(bytes.readUInt32BE(at + 5));
      else if (type === Type.settings && !isSet) socket.write(frame(type, Flag.ack));
      else if (type === Type.ping && !isSet) socket.write(frame(type, Flag.ack, bytes.subarray(at + 9, end)));
    }
    rest = at < bytes.length ? Buffer.from(bytes.subarray(at)) : null;
    return ended;
  };
}

function send(port, seconds, rate) {
  const fields = { ':method': 'POST', ':scheme': 'http', ':path': '/etcdserverpb.KV/Put', ':authority': 'etcd' };
  const put = [0x0a, 0x80, 2, ...Buffer.alloc(256, 'k'), 0x12, 0x80, 8, ...Buffer.alloc(1_024, 'v')];
  const requests = headerBlocks({ ...fields, 'content-type': 'application/grpc', te: 'trailers' }, 67).map((block) => [
    frame(Type.headers, Flag.endHeaders, block),
    frame(Type.data, Flag.endStream, message(put)),
  ]);
  const buffer = Buffer.alloc(65_536);
  let answers = 0;
  const senders = Array.from({ length: rate ? 50 : 100 }, () => {
    const callback = (length) => {
      const count = read(buffer.subarray(0, length)).length;
      answers += count;
      if (!rate) sendMore(count);
    };
    const socket = connect({ host: '127.0.0.1', port, noDelay: true, onread: { buffer, callback } });
    socket.on('error', (error) => fail(error.message));
    const read = frameReader(socket);
    let last = -1;
    const sendMore = (count) => {
      const streams = [];
      while (streams.length < count) streams.push((last += 2));
      write(socket, streams, requests);
    };
    socket.write(Buffer.concat([preface, greeting]));
    if (!rate) socket.once('connect', () => sendMore(10));
    return sendMore;
  });
  const [startMs, before] = [performance.now(), process.cpuUsage()];
  const pace = (sent) => {
    senders[sent % senders.length](1);
    setTimeout(pace, Math.max(0, startMs + ((sent + 1) * 1e3) / rate - performance.now()), sent + 1);
  };
  if (rate) pace(0);
  setTimeout(() => {
    const { user, system } = process.cpuUsage(before);
    console.log(`${Math.round(answers / seconds)} puts/s, ${((user + system) / answers).toFixed(1)} µs of CPU per put`);
    process.exit(0);
  }, seconds * 1e3);
}

function answer(port) {
  const heads = headerBlocks({ ':status': '200', 'content-type': 'application/grpc' }, 64);
  const trailers = headerBlocks({ 'grpc-status': '0' }, 62);
  const responses = [0, 1].map((i) => [
    frame(Type.headers, Flag.endHeaders, heads[i]),
    frame(Type.data, 0, message([0x0a, 2, 0x18, 3])), // header { revision: 3 }
    frame(Type.headers, Flag.endHeaders | Flag.endStream, trailers[i]),
  ]);
  createServer({ noDelay: true }, (socket) => {
    const read = frameReader(socket);
    socket.on('data', (chunk) => write(socket, read(chunk), responses)).on('error', () => socket.destroy());
    socket.write(greeting);
  }).listen(port, '127.0.0.1', () => console.log('listening'));
}

function fail(text) {
  console.error(text);
  process.exit(2);
}

const [role, ...numbers] = process.argv.slice(2);
if (role === 'send' && numbers.length >= 2) send(...numbers.map(Number));
else if (role === 'answer' && numbers.length === 1) answer(Number(numbers[0]));
else fail('usage: floor.mjs send PORT SECONDS [RATE], or floor.mjs answer PORT');
