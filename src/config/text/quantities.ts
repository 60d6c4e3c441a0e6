/** CPU, memory and storage quantities, as Kubernetes, Docker and systemd write them. */
import { type Limit, toLocation } from '../deployment.ts';
import type { Placed } from '../launch.ts';

/** `500m`, `2Gi`, `1G`. NaN for anything else. */
export function kubernetesQuantity(text: string): number {
  const [, number, prefix = '', binary] = /^([\d.]+)(?:([mkKMGT])(i)?)?$/.exec(text) ?? [];
  if (prefix === 'm') return Number(number) / 1000;
  return Number(number) * (binary === undefined ? 1000 : 1024) ** powerOf(prefix);
}

/** `512m`, `2GB`: Docker and systemd count in powers of 1024. NaN for anything else. */
export function binarySize(text: string): number {
  const [, number, prefix = ''] = /^([\d.]+) ?([kmgt])?i?b?$/i.exec(text) ?? [];
  return Number(number) * 1024 ** powerOf(prefix);
}

function powerOf(prefix: string): number {
  return ['', 'k', 'm', 'g', 't'].indexOf(prefix.toLowerCase());
}

/** Undefined for a value that is missing, unlimited or a placeholder. */
export function limitOf(given: Placed | null | undefined, parse: (text: string) => number): Limit | undefined {
  const value = given ? parse(given.text.trim()) : NaN;
  return given && value > 0 ? { ...toLocation(given), value } : undefined;
}
