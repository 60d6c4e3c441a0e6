/** A Kubernetes quantity: `500m`, `2Gi`, `1G`. NaN for anything else. */
export function kubernetesQuantity(text: string): number {
  const [, number, prefix = '', binary] = /^([\d.]+)(?:([mkKMGT])(i)?)?$/.exec(text) ?? [];
  if (prefix === 'm') return Number(number) / 1000;
  return Number(number) * (binary === undefined ? 1000 : 1024) ** powerOf(prefix);
}

export function powerOf(prefix: string): number {
  return ['', 'k', 'm', 'g', 't'].indexOf(prefix.toLowerCase());
}
