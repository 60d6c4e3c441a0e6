/**
 * Charts as SVG text, drawn by echarts without a browser. Colours are CSS custom properties, so one drawing serves the
 * light and the dark scheme; each chart is drawn for a wide and for a narrow column, and the page shows the one that
 * fits. This folder alone knows the chart library.
 */
import { LineChart, ScatterChart } from 'echarts/charts';
import { GridComponent, MarkAreaComponent, MarkLineComponent } from 'echarts/components';
import { type EChartsCoreOption, init, setPlatformAPI, use } from 'echarts/core';
import { SVGRenderer } from 'echarts/renderers';
import { escapeHtml, html, type Markup, trusted } from '../markup.ts';

use([LineChart, ScatterChart, GridComponent, MarkAreaComponent, MarkLineComponent, SVGRenderer]);
// The library shortens long names and drops labels that would touch. Its own guess is too small for a wide font.
setPlatformAPI({ measureText: (text, font) => ({ width: textWidth(text, parseFloat(font ?? '') || 12) }) });

/** Where the plot lies in its drawing, in px. */
export interface Layout {
  readonly width: number;
  readonly left: number;
  readonly right: number;
  readonly narrow: boolean;
}

/** For a column of about 1,000 px and for paper, and for a phone. */
export type Layouts = readonly [wide: Layout, narrow: Layout];

/** Room for the widest label of an axis, `768 MiB`. */
const left = 62;

/** With room on the right for these names at the ends of lines. Charts of one layout have their axes in line. */
export function layoutsFor(names: readonly string[]): Layouts {
  const right = Math.ceil(Math.max(24, ...names.map((name) => textWidth(name, 12) + 10)));
  return [
    { width: 960, left, right, narrow: false },
    { width: 344, left, right, narrow: true },
  ];
}

/** A chart before it is drawn. */
export interface ChartSpec {
  /** Unique in the page: its clip paths are named after it. */
  readonly id: string;
  /** What a screen reader says in place of the drawing. */
  readonly label: string;
  readonly layouts: Layouts;
  readonly height: (layout: Layout) => number;
  readonly option: (layout: Layout) => EChartsCoreOption;
}

/** Both drawings; the style sheet shows the one that fits. */
export function chart(spec: ChartSpec): Markup {
  const drawn = spec.layouts.map((layout) => trusted(draw(spec, layout)));
  return html`<div class="chart">${drawn}</div>`;
}

function draw({ id, label, height, option }: ChartSpec, layout: Layout): string {
  const size = { width: layout.width, height: height(layout) };
  const drawing = init(null, null, { renderer: 'svg', ssr: true, ...size });
  try {
    drawing.setOption({ animation: false, ...option(layout) });
    const body = tidied(drawing.renderToSVGString(), `${id}-${layout.narrow ? 'n' : 'w'}`);
    const kind = layout.narrow ? 'narrow' : 'wide';
    return `<svg class="${kind}" role="img" aria-label="${escapeHtml(label)}" viewBox="0 0 ${size.width} ${size.height}">${body}</svg>`;
  } finally {
    drawing.dispose();
  }
}

/**
 * Removes what the library adds for interaction, and numbers ids by chart. The library counts charts of the process, so the
 * same result would not give the same bytes.
 */
function tidied(svg: string, id: string): string {
  return svg
    .replace(/<style[\s\S]*?<\/style>/g, '')
    .replace(/<\/?svg[^>]*>/g, '')
    .replace(/<rect width="\d+" height="\d+" x="0" y="0" fill="none"><\/rect>/, '')
    .replace(/ (?:class|pointer-events|ecmeta_\w+|stroke-linejoin|stroke-miterlimit)="[^"]*"/g, '')
    .replace(/ style="font-size:(\d+)px;[^"]*"/g, ' font-size="$1"')
    .replace(/\bzr\d+-/g, `${id}-`)
    .replace(/<defs >\s*<\/defs>/g, '')
    .replace(/\s*\n\s*/g, '');
}

/**
 * Widths of the characters from space to `~` in DejaVu Sans, in hundredths of the font size. The reader's font is not known
 * while a report is written. This is the widest in common use, and the only one on a plain Debian.
 */
const widths = (
  '32 41 46 84 64 96 78 28 40 40 50 84 32 37 32 34 64 64 64 64 64 64 64 64 64 64 34 34 84 84 84 54 ' +
  '100 69 69 70 78 64 58 78 76 30 30 66 56 87 75 79 61 79 70 64 62 74 69 99 69 62 69 40 34 40 84 50 ' +
  '50 62 64 55 64 62 36 64 64 28 28 58 28 98 64 62 64 64 42 53 40 64 60 82 60 60 53 64 34 64'
)
  .split(' ')
  .map((width) => Number(width) / 100);

/** How many px a text needs at most. Characters without a known width count as squares. */
export function textWidth(text: string, fontSize: number): number {
  let width = 0;
  for (const character of text) width += widths[character.charCodeAt(0) - 32] ?? 1;
  return width * fontSize;
}
