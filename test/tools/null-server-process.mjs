// `node null-server-process.mjs PORT`: answers KV/Put with a fixed header and does nothing else.
import { ByteBudget } from '../../build/wire/byte-budget.js';
import { listen } from '../../build/wire/server-socket.js';

// header {cluster_id 1, member_id 2, revision 3, raft_term 4}, as etcdserverpb.PutResponse
const reply = Uint8Array.of(0x0a, 8, 0x08, 1, 0x10, 2, 0x18, 3, 0x20, 4);

await listen({
  address: { host: '127.0.0.1', port: Number(process.argv[2]) },
  tls: null,
  routes: {
    unary: new Map([['/etcdserverpb.KV/Put', (call) => call.reply(reply)]]),
    streaming: new Map(),
  },
  http: null,
  budget: new ByteBudget(512 * 1024 * 1024),
});
console.log('listening');
