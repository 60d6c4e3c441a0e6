/** What all our dashboards have in common: variables, links to each other, one crosshair for all panels. */
import {
  DashboardBuilder,
  DashboardCursorSync,
  DashboardLinkType,
  DatasourceVariableBuilder,
  QueryVariableBuilder,
  RowBuilder,
  VariableRefresh,
  type Dashboard,
  type DashboardLink,
  type Panel,
} from '@grafana/grafana-foundation-sdk/dashboard';
import type { Builder } from '@grafana/grafana-foundation-sdk/cog';
import { datasource } from './panels.ts';

const tag = 'quorumbench';
/** The data source in `provisioning`. If it does not exist, Grafana selects its first Prometheus data source. */
const provisionedSource = { text: 'quorumbench', value: 'quorumbench-prometheus' };

export interface Row {
  /** None for the panels above the first row. */
  readonly title?: string;
  readonly panels: readonly Builder<Panel>[];
}

export interface Page {
  readonly uid: string;
  readonly title: string;
  readonly help: string;
  /** How far back it looks at first, such as `now-1h`. */
  readonly from: string;
  readonly refresh: string;
  readonly rows: readonly Row[];
}

export function dashboard({ uid, title, help, from, refresh, rows }: Page): Dashboard {
  const builder = new DashboardBuilder(title)
    .uid(uid)
    .description(help)
    .tags([tag, 'etcd'])
    .time({ from, to: 'now' })
    .refresh(refresh)
    .tooltip(DashboardCursorSync.Crosshair)
    .withVariable(
      new DatasourceVariableBuilder('datasource').label('Data source').type('prometheus').current(provisionedSource),
    )
    .withVariable(labelVariable('job', 'Job', 'label_values(etcd_server_has_leader, job)'))
    .withVariable(
      labelVariable('namespace', 'Namespace', 'label_values(etcd_server_has_leader{job="$job"}, namespace)'),
    )
    .withVariable(
      labelVariable(
        'cluster',
        'Cluster',
        'label_values(etcd_server_has_leader{job="$job",namespace="$namespace"}, cluster)',
      ),
    )
    .link({ build: otherDashboards });
  for (const row of rows) {
    if (row.title !== undefined) builder.withRow(new RowBuilder(row.title));
    for (const panel of row.panels) builder.withPanel(panel);
  }
  const built = builder.build();
  return { ...built, panels: (built.panels ?? []).map((panel, i) => ({ ...panel, id: i + 1 })) };
}

function labelVariable(name: string, label: string, query: string): QueryVariableBuilder {
  return new QueryVariableBuilder(name)
    .label(label)
    .datasource(datasource)
    .query(query)
    .refresh(VariableRefresh.OnTimeRangeChanged);
}

/** Not with the SDK's builder, which puts links into a menu. */
const otherDashboards = (): DashboardLink => ({
  title: 'Other dashboards',
  type: DashboardLinkType.Dashboards,
  tags: [tag],
  icon: '',
  tooltip: '',
  asDropdown: false,
  targetBlank: false,
  includeVars: true,
  keepTime: true,
});
