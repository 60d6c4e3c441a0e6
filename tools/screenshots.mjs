/**
 * Takes screenshots of reports for the docs, down to the first collapsed section:
 *
 *   node tools/screenshots.mjs NAME=RUN_DIR …
 *
 * Needs Debian's Chromium.
 */
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';
import { withPalette } from './png-palette.mjs';

const folder = join(import.meta.dirname, '../docs/screenshots');
const viewport = { width: 1120, height: 900 };

const browser = await chromium.launch({ executablePath: '/usr/bin/chromium', args: ['--no-sandbox'] });
try {
  const page = await browser.newPage({ viewport, colorScheme: 'light' });
  for (const argument of process.argv.slice(2)) {
    const [name, run] = argument.split('=');
    await page.goto(pathToFileURL(resolve(run, 'report.html')).href);
    const { y } = await page.locator('details.part').first().boundingBox();
    const clip = { x: 0, y: 0, width: viewport.width, height: Math.round(y) };
    const picture = withPalette(await page.screenshot({ fullPage: true, clip }));
    const file = join(folder, `${name}.png`);
    writeFileSync(file, picture);
    process.stdout.write(`${file} ${Math.round(picture.length / 1024)} KB\n`);
  }
} finally {
  await browser.close();
}
