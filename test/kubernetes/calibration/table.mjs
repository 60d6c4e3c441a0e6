// The Markdown table of one cluster size. A deviation beyond the tolerance of its measure is bold.
import { measures } from './traffic.mjs';

const number = new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 });
const percent = new Intl.NumberFormat('en-US', { style: 'percent', signDisplay: 'exceptZero' });

export function table({ nodes, podsPerSec }, { real, workload, replay }) {
  const rows = measures
    .filter(({ name }) => real[name] + workload[name] + replay[name] > 0)
    .map(({ name, tolerance }) => {
      const beside = (traffic) => compared(traffic[name], real[name], tolerance);
      return [name, number.format(real[name]), beside(workload), beside(replay)];
    });
  const head = [`${nodes} nodes, ${podsPerSec} pods/s`, 'Control plane', 'Workload', 'Replay'];
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

function compared(value, real, tolerance) {
  const deviation = value === real ? 0 : value / real - 1;
  const text = `${number.format(value)} (${percent.format(deviation)})`;
  return Math.abs(deviation) > tolerance ? `**${text}**` : text;
}
