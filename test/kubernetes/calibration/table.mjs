// The Markdown table of one cluster size. A deviation beyond the tolerance of its measure is bold.
import { cpu, measures } from './traffic.mjs';

const number = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 });
const percent = new Intl.NumberFormat('en-US', { style: 'percent', signDisplay: 'exceptZero' });

export function table({ nodes, podsPerSec }, { real, workload, replay }) {
  const row = (label, { name, tolerance }, host) => [
    label,
    number.format(real[name]),
    ...[workload, replay].map((load) => compared(load[host][name], real[name], tolerance)),
  ];
  const used = measures.filter(({ name }) => real[name] + workload.idle[name] + replay.idle[name] > 0);
  const rows = [
    ...used.map((measure) => row(measure.name, measure, 'idle')),
    row('The same, on a busy host', cpu, 'busy'),
  ];
  const head = [`${nodes} nodes, ${podsPerSec} pods/s`, 'Control plane', 'Workload', 'Replay'];
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

function compared(value, real, tolerance) {
  const deviation = value === real ? 0 : value / real - 1;
  const text = `${number.format(value)} (${percent.format(deviation)})`;
  return Math.abs(deviation) > tolerance ? `**${text}**` : text;
}
