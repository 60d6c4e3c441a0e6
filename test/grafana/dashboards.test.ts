/** Structural rules for every dashboard. test/monitoring checks what the panels show with real series. */
import type { Panel } from '@grafana/grafana-foundation-sdk/dashboard';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';

interface DashboardFile {
  readonly panels: readonly Panel[];
  readonly templating: { readonly list: readonly { readonly name: string; readonly current?: object }[] };
}

interface Target {
  readonly expr: string;
  readonly interval?: string;
}

const folder = new URL('../../grafana/dashboards/', import.meta.url);
const dashboards = readdirSync(folder).map((path) => {
  const text = readFileSync(new URL(path, folder), 'utf8');
  return { path, text, dashboard: JSON.parse(text) as DashboardFile };
});

it('at least one dashboard is found', () => expect(dashboards.length).toBeGreaterThan(0));

const provisioning = parse(readFileSync(new URL('../provisioning/datasources/quorumbench.yml', folder), 'utf8')) as {
  readonly datasources: readonly [{ readonly name: string; readonly uid: string }];
};

it("the provisioned data source replaces none of the user's, and is not the default", () => {
  const own = expect.stringMatching(/^quorumbench/) as unknown;
  expect(provisioning.datasources).toMatchObject([{ name: own, uid: own, isDefault: false }]);
  expect(provisioning).not.toHaveProperty('deleteDatasources');
});

describe.each(dashboards)('the dashboard $path', ({ text, dashboard: { panels, templating } }) => {
  const shown = panels.filter(({ type }) => type !== 'row');
  const titles = (found: readonly Panel[]) => found.map(({ title }) => title);
  const targetsOf = ({ targets }: Panel) => targets as unknown as readonly Target[];

  it('gives each panel a title, a unit, a sentence that explains it, and a query', () => {
    const incomplete = shown.filter(
      ({ title, description, fieldConfig, targets }) =>
        !title || !description?.endsWith('.') || !fieldConfig?.defaults.unit || !targets?.length,
    );
    expect(titles(incomplete)).toEqual([]);
  });

  it('takes its data source from the datasource variable', () => {
    const uids = [...text.matchAll(/"uid": "([^"]+)"/g)].map(([, uid]) => uid!);
    expect(new Set(uids.filter((uid) => !uid.startsWith('quorumbench-')))).toEqual(new Set(['${datasource}']));
  });

  it("opens with the provisioned data source, or else with kube-prometheus-stack's", () => {
    const { current } = templating.list.find(({ name }) => name === 'datasource')!;
    expect(current).toEqual({ value: provisioning.datasources[0].uid, text: 'Prometheus' });
  });

  it("sets its own minimum step, so that the data source's scrape interval has no effect", () => {
    const dependent = shown.filter(
      (panel) => panel.interval === undefined || targetsOf(panel).some(({ interval }) => interval !== panel.interval),
    );
    expect(titles(dependent)).toEqual([]);
  });

  it('has a fallback for each rate whose window can hold fewer than two samples', () => {
    const fragile = /\[\$__rate_interval\](?!\)\) or sum by \([^)]+\) \(irate\()/;
    expect(titles(shown.filter((panel) => targetsOf(panel).some(({ expr }) => fragile.test(expr))))).toEqual([]);
  });

  it('shows "No data" for an empty query result, instead of implying a state', () => {
    const claims = shown.filter(
      ({ fieldConfig }) => !/^No data($|: .*not scraped)/.test(fieldConfig?.defaults.noValue ?? 'No data'),
    );
    expect(titles(claims)).toEqual([]);
  });

  it('has a vector() fallback in the query of each panel that cannot show an empty result', () => {
    const needSeries = shown.filter(
      ({ type, options }) => type === 'state-timeline' || (options as { textMode?: string })?.textMode === 'name',
    );
    expect(needSeries.length).toBeGreaterThan(0);
    expect(titles(needSeries.filter((panel) => !targetsOf(panel)[0]!.expr.includes('vector(')))).toEqual([]);
  });

  it('needs no recording rule', () => {
    expect(titles(shown.filter((panel) => targetsOf(panel).some(({ expr }) => /\w:\w+:\w/.test(expr))))).toEqual([]);
  });

  it('has and uses only the variables that bench monitor can replace', () => {
    const names = templating.list.map(({ name }) => name);
    expect(names).toEqual(['datasource', 'job', 'namespace', 'cluster']);
    const known = new Set([...names, '__rate_interval', '__interval', '__range']);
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
