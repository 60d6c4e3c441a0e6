/** What every dashboard must have; whether its expressions return data is for test/peers/grafana. */
import type { Panel } from '@grafana/grafana-foundation-sdk/dashboard';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';

interface DashboardFile {
  readonly panels: readonly Panel[];
  readonly templating: { readonly list: readonly { readonly name: string; readonly current?: object }[] };
}

const folder = new URL('../../grafana/dashboards/', import.meta.url);
const dashboards = readdirSync(folder).map((path) => {
  const text = readFileSync(new URL(path, folder), 'utf8');
  return { path, text, dashboard: JSON.parse(text) as DashboardFile };
});

it('there are dashboards', () => expect(dashboards.length).toBeGreaterThan(0));

const provisioning = parse(readFileSync(new URL('../provisioning/datasources/quorumbench.yml', folder), 'utf8')) as {
  readonly datasources: readonly [{ readonly name: string; readonly uid: string }];
};

it("provisions a data source that replaces none of the user's, and is not the default", () => {
  const own = expect.stringMatching(/^quorumbench/) as unknown;
  expect(provisioning.datasources).toMatchObject([{ name: own, uid: own, isDefault: false }]);
  expect(provisioning).not.toHaveProperty('deleteDatasources');
});

describe.each(dashboards)('$path', ({ text, dashboard: { panels, templating } }) => {
  const shown = panels.filter(({ type }) => type !== 'row');
  const titles = (found: readonly Panel[]) => found.map(({ title }) => title);

  it('gives each panel a title, a unit, a sentence that explains it, and a query', () => {
    const incomplete = shown.filter(
      ({ title, description, fieldConfig, targets }) =>
        !title || !description?.endsWith('.') || !fieldConfig?.defaults.unit || !targets?.length,
    );
    expect(titles(incomplete)).toEqual([]);
  });

  it('takes its data source from the variable', () => {
    const uids = [...text.matchAll(/"uid": "([^"]+)"/g)].map(([, uid]) => uid!);
    expect(new Set(uids.filter((uid) => !uid.startsWith('quorumbench-')))).toEqual(new Set(['${datasource}']));
  });

  it('opens with the provisioned data source', () => {
    const [{ name: text, uid: value }] = provisioning.datasources;
    expect(templating.list.find(({ name }) => name === 'datasource')!.current).toEqual({ text, value });
  });

  it('uses only variables that it has', () => {
    const known = new Set([...templating.list.map(({ name }) => name), '__rate_interval']);
    const used = [...text.matchAll(/\$\{?(\w+)/g)].map(([, name]) => name!);
    expect(used.filter((name) => !known.has(name))).toEqual([]);
  });

  it('has no panels that overlap or leave the page', () => {
    const cells = panels.flatMap(({ gridPos }) => {
      const { x, y, w, h } = gridPos!;
      return Array.from({ length: w * h }, (_, i) => `${x + (i % w)},${y + Math.floor(i / w)}`);
    });
    expect(cells.length).toBe(new Set(cells).size);
    expect(Math.max(...panels.map(({ gridPos }) => gridPos!.x + gridPos!.w))).toBe(24);
  });
});
