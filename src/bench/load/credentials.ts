/** The options of a lane's requests: the time-out and the token, which a server may refuse at any time. */
import type { CallOptions } from '../../wire/contract.ts';

export class Credentials {
  /** The same object until the token changes, so that its encoded headers are cached (`CallOptions`). */
  options: CallOptions;
  /** The token was refused. Requests wait for the next one. */
  refused = false;
  readonly #askForToken: () => void;

  constructor(timeoutMs: number, token: string | null, askForToken: () => void) {
    this.options = optionsOf(timeoutMs, token);
    this.#askForToken = askForToken;
  }

  refuse(): void {
    if (!this.refused) this.#askForToken();
    this.refused = true;
  }

  renew(token: string | null): void {
    this.options = optionsOf(this.options.timeoutMs, token);
    this.refused = false;
  }
}

function optionsOf(timeoutMs: number, token: string | null): CallOptions {
  return { timeoutMs, metadata: token === null ? [] : [['token', token]] };
}
