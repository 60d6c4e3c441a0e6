/** Sends RangeStream calls, and reports the end of each as one reply. The chunks are not decoded, as for a Range. */
import { KV } from '../../api/methods.ts';
import { emptyBytes } from '../../base/bytes.ts';
import type { Channel } from '../../client/channel.ts';
import type { CallOptions, ClientStream, ReplySink } from '../../wire/contract.ts';

export class RangeStreams {
  readonly #sink: ReplySink;
  readonly #open = new Map<number, ClientStream>();

  constructor(sink: ReplySink) {
    this.#sink = sink;
  }

  /** As `Channel.unary`. */
  send(channel: Channel, request: Uint8Array, options: CallOptions, token: number): void {
    const stream = channel.openStream(KV.RangeStream.path, options, {
      onMessage: () => {},
      onEnd: (code, message) => {
        if (this.#open.get(token) !== stream) return;
        this.#open.delete(token);
        this.#sink.onReply(token, code, message, emptyBytes);
      },
    });
    this.#open.set(token, stream);
    stream.send(request);
    stream.end();
  }

  /** The call gets no reply. */
  cancel(token: number): void {
    const stream = this.#open.get(token);
    this.#open.delete(token);
    stream?.cancel();
  }
}
