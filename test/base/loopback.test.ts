import { expect, it } from 'vitest';
import { isLoopback } from '../../src/base/loopback.ts';

it.each(['localhost', '127.0.1.1', '::1', 'https://[::1]:2379', 'http://localhost', 'http://127.0.0.1:${PORT}'])(
  '%s is recognized as a loopback address',
  (address) => expect(isLoopback(address)).toBe(true),
);

it.each(['0.0.0.0', '::1:2', '10.127.0.1', 'https://localhost.example.com:2379', 'http://127.0.0.1.nip.io:2379'])(
  '%s is not treated as a loopback address',
  (address) => expect(isLoopback(address)).toBe(false),
);
