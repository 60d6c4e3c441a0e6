/** Errors whose meaning depends on who printed them, or on the address that was dialled. */
import type { TroubleId } from '../../troubles/table.gen.ts';
import { endpointIn, programIn } from './marks.ts';

export function refined(trouble: TroubleId | null, text: string): TroubleId | null {
  if (trouble === 'certificate-name' && isValidForEndpoint(text)) return 'client-server-name';
  if (trouble === 'learner-asked' && /^(?:Talos|kubeadm)$/.test(programIn(text) ?? '')) return 'learner-not-promoted';
  return trouble;
}

/** Only gRPC's connection errors name the address that was dialled. Other messages may list all endpoints. */
function isValidForEndpoint(text: string): boolean {
  const names = /certificate is valid for (.{1,2000}?), not ([\w.:-]*\w)/.exec(text);
  const host = endpointIn(text)?.replace(/^\[|\]?:\d+$/g, '');
  if (names === null || host === undefined || !text.includes('createTransport')) return false;
  // Masked addresses all look the same.
  return host !== names[2] && names[1]!.split(', ').includes(host);
}
