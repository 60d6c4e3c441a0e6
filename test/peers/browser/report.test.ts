/** The report in a real Chromium, opened from its file as a reader does. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium, type Browser, type BrowserContextOptions, type Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { judgeSuite } from '../../../src/checks/suite/suite-verdict.ts';
import { renderHtml } from '../../../src/report/html.ts';
import { renderSuitePage } from '../../../src/report/suite-html.ts';
import { comparedTimeouts, quiet } from '../../tools/compared-timeouts.ts';
import { lostMemberResult } from '../../tools/sample-cluster.ts';
import { compared, searchedNodes } from '../../tools/sample-comparisons.ts';
import { hostileResult, reportOf, sampleReport } from '../../tools/sample-report.ts';
import { scenarios } from '../../tools/sample-result.ts';
import { openSavedSuite, purchaseFor } from '../../tools/saved-suites.ts';

const folder = mkdtempSync(join(tmpdir(), 'report-'));
const names = [...scenarios, 'lost-member', 'timeouts', 'search', 'searches', 'hostile'] as const;
const suites = ['pass', 'fail'];
/** A4 without the page's margins, in CSS pixels. */
const paper = { width: 695, height: 1016 };
const wide: BrowserContextOptions = { viewport: { width: 1180, height: 900 } };
const phone: BrowserContextOptions = { viewport: { width: 390, height: 900 } };
let browser: Browser;

beforeAll(async () => {
  for (const scenario of scenarios) save(scenario, renderHtml(sampleReport(scenario)));
  save('lost-member', renderHtml(reportOf(lostMemberResult(5))));
  save('timeouts', renderHtml(reportOf(comparedTimeouts(quiet, quiet))));
  save('search', renderHtml(reportOf(searchedNodes(2_000))));
  save('searches', renderHtml(reportOf(compared(searchedNodes(2_000), searchedNodes(1_000)))));
  save('hostile', renderHtml(reportOf(hostileResult())));
  for (const name of suites) {
    const suite = await openSavedSuite(folder, name);
    const steps = new Map([...suite.runs].map(([step, result]) => [step, reportOf(result)]));
    save(
      `suite-${name}`,
      renderSuitePage(suite, { ...judgeSuite(suite), purchase: name === 'pass' ? purchaseFor(suite) : null }, steps),
    );
  }
  browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--no-sandbox'] });
});

afterAll(async () => {
  await browser.close();
  rmSync(folder, { recursive: true });
});

function save(name: string, page: string): void {
  writeFileSync(join(folder, `${name}.html`), page);
}

interface Opened {
  readonly page: Page;
  /** Addresses asked for, and whatever the console said. */
  readonly requests: readonly string[];
  readonly complaints: readonly string[];
}

async function open<T>(name: string, options: BrowserContextOptions, look: (opened: Opened) => Promise<T>): Promise<T> {
  const context = await browser.newContext(options);
  try {
    const page = await context.newPage();
    const requests: string[] = [];
    const complaints: string[] = [];
    page.on('request', (request) => requests.push(request.url()));
    page.on('console', (message) => complaints.push(message.text()));
    page.on('pageerror', (error) => complaints.push(error.message));
    page.on('dialog', (dialog) => complaints.push(dialog.message()));
    await page.goto(fileOf(name), { waitUntil: 'load' });
    await page.evaluate("document.querySelectorAll('details').forEach((each) => (each.open = true))");
    return await look({ page, requests, complaints });
  } finally {
    await context.close();
  }
}

/** What `drawings.mjs` says of each visible chart. */
interface Drawing {
  readonly label: string;
  readonly width: number;
  readonly shapes: number;
  readonly lines: number;
  readonly outside: readonly string[];
  /** Names that stand on each other. */
  readonly touching: readonly string[];
}

/** What `contrast.mjs` says of the page's texts. */
interface Contrast {
  readonly seen: number;
  readonly faint: readonly string[];
}

/** Runs one of the scripts beside this file in the page. */
async function measured<T>(page: Page, script: 'drawings' | 'contrast' | 'clipped'): Promise<T> {
  return page.evaluate<T>(readFileSync(join(import.meta.dirname, `${script}.mjs`), 'utf8'));
}

function fileOf(name: string): string {
  return pathToFileURL(join(folder, `${name}.html`)).href;
}

async function expectToFit(page: Page, widthPx: number): Promise<void> {
  const drawings = await measured<readonly Drawing[]>(page, 'drawings');
  expect(drawings.length).toBeGreaterThanOrEqual(6);
  for (const drawing of drawings) {
    expect(drawing, drawing.label).toMatchObject({ outside: [], touching: [] });
    expect(drawing.width, drawing.label).toBeGreaterThan(250);
    expect(drawing.shapes, drawing.label).toBeGreaterThan(3);
    expect(drawing.lines, drawing.label).toBeGreaterThan(0);
  }
  expect(await page.evaluate<number>('document.documentElement.scrollWidth')).toBeLessThanOrEqual(widthPx);
  expect(await measured(page, 'clipped')).toEqual([]);
  expect((await page.locator('.verdict h1').boundingBox())!.y).toBeLessThan(400);
}

/** One page for all of it: to open one takes longer than to look at it. */
describe.each([...names, ...suites.map((name) => `suite-${name}`)])(
  'in a browser, the HTML report of the sample run "%s"',
  (name) => {
    it('loads no external resource, keeps charts in their boxes, and has enough text contrast', async () => {
      await open(name, wide, async ({ page, requests, complaints }) => {
        await page.mouse.move(600, 500);
        await expectToFit(page, 1180);
        for (const colorScheme of ['light', 'dark'] as const) {
          await page.emulateMedia({ colorScheme });
          const { seen, faint } = await measured<Contrast>(page, 'contrast');
          expect(seen).toBeGreaterThan(100);
          expect(faint, colorScheme).toEqual([]);
        }
        expect(requests.filter((url) => !url.startsWith('data:'))).toEqual([fileOf(name)]);
        expect(complaints).toEqual([]);
      });
    });

    it('fits a phone screen and an A4 page, without clipping the verdict or any command', () =>
      open(name, phone, async ({ page }) => {
        await expectToFit(page, 390);
        await page.setViewportSize(paper);
        await page.emulateMedia({ media: 'print' });
        expect(await measured(page, 'clipped')).toEqual([]);
        const sheet = "document.querySelector('.sheet')?.getBoundingClientRect().bottom ?? 0";
        expect(await page.evaluate<number>(sheet)).toBeLessThanOrEqual(paper.height);
      }));
  },
);

it('the helpers of this test detect faint text, overlapping labels and clipped text', async () => {
  await open('pass', wide, async ({ page }) => {
    await page.setContent(
      '<body style="background:#fff"><p style="color:#888">faint</p><p style="color:#555">plain</p>',
    );
    expect(await measured<Contrast>(page, 'contrast')).toMatchObject({
      seen: 2,
      faint: [expect.stringMatching(/^faint: 3\.5/)],
    });
    await page.setContent(
      '<div class="chart"><svg width="300" height="50"><path d="M0 0L400 10" stroke="var(--x)"/></svg></div>',
    );
    expect(await measured<readonly Drawing[]>(page, 'drawings')).toMatchObject([
      { shapes: 1, lines: 1, outside: [expect.stringMatching(/^path/)] },
    ]);
    await page.setContent(
      '<div class="chart"><svg width="300" height="50"><text x="9" y="20">one</text><text x="12" y="22">two</text></svg></div>',
    );
    expect(await measured<readonly Drawing[]>(page, 'drawings')).toMatchObject([{ touching: ['one on two'] }]);
    await page.setContent(
      '<pre style="width:20px;overflow:hidden">a long command</pre><h1 style="width:200vw">PASS</h1>',
    );
    expect(await measured(page, 'clipped')).toEqual(['a long command', 'PASS']);
  });
});

it('the timeline shows the values under the mouse pointer', async () => {
  await open('slow-disk', wide, async ({ page }) => {
    const strip = page.locator('.timeline .strip', { hasText: 'Throughput' });
    expect(await strip.locator('output').textContent()).toBe('');
    await strip.locator('svg.wide').hover();
    expect(await strip.locator('output').textContent()).toMatch(/^\d+:\d\d\.\d  offered 1,000\/s, achieved /);
    expect(await page.locator('.timeline .cursor:visible').count()).toBe(6);
    await page.mouse.move(2, 2);
    expect(await strip.locator('output').textContent()).toBe('');
  });
});

it('the report has the same text without JavaScript', async () => {
  const text = (options: BrowserContextOptions) =>
    open('slow-disk', options, ({ page }) => page.locator('main').innerText());
  expect(await text({ ...wide, javaScriptEnabled: false })).toBe(await text(wide));
});

it('the report prints in light colours, even if the screen is in dark mode', async () => {
  await open('slow-disk', { ...wide, colorScheme: 'dark' }, async ({ page }) => {
    await page.emulateMedia({ media: 'print', colorScheme: 'dark' });
    const ink = await page.evaluate<string>('getComputedStyle(document.body).color');
    expect(ink).toBe('rgb(21, 24, 28)');
    expect(await measured<Contrast>(page, 'contrast')).toMatchObject({ faint: [] });
    expect((await page.pdf({ format: 'A4' })).length).toBeGreaterThan(20_000);
  });
});
