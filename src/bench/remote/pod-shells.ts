/** Creates the pods of `bench run --kube`, and opens a shell in each. */
import { nowMs, sleep } from '../../base/clock.ts';
import { ExitCode, Failure, messageOf } from '../../base/failure.ts';
import { formatCount, formatList } from '../../base/figures.ts';
import { interrupted } from '../../client/control.ts';
import { startProgram } from '../../collect/child-programs.ts';
import { Kubectl, KubectlError, type KubectlOptions } from '../../collect/kube/kubectl.ts';
import { jobNames, leaseSeconds, podManifest, type PodPlan, shellCommand } from './pod-manifest.ts';
import { isRunning, type KubeEvent, obstacleOf, type Pod } from './pod-obstacle.ts';
import { numberDuplicates, type Setup, type Shell, type Shells } from './shell.ts';

const rights = ['create jobs', 'get jobs', 'patch jobs', 'delete jobs', 'list pods', 'list events', 'create pods/exec'];
const pollMs = 2_000;
/** Three renewals in a row may fail. */
const renewalMs = 20_000;
const deletionMsMax = 60_000;
const exitCode = ExitCode.unreachable;

export async function openPodShells(plan: PodPlan, options: KubectlOptions, setup: Setup): Promise<Shells> {
  try {
    const kubectl = await Kubectl.open(options);
    const view = [
      'config',
      'view',
      '--minify',
      '--output=jsonpath={.current-context}{"\\n"}{.contexts[0].context.namespace}',
    ];
    const [context = '', usual] = (await kubectl.run(view)).split('\n');
    const jobs = new Jobs(kubectl, plan, { context, namespace: plan.namespace ?? (usual || 'default') });
    await jobs.requireRights();
    await setup.confirm(await jobs.describe());
    await jobs.create(setup);
    return jobs.shellsIn(await jobs.untilRunning(setup));
  } catch (thrown) {
    throw thrown instanceof KubectlError ? new Failure('KUBE', `kubectl: ${thrown.message}`, { exitCode }) : thrown;
  }
}

type Scope = Record<'context' | 'namespace', string>;

class Jobs {
  readonly #kubectl: Kubectl;
  readonly #plan: PodPlan;
  readonly #scope: Scope;
  /** They name the context too, because the user may switch to another one during the run. */
  readonly #flags: readonly string[];
  readonly #objects: readonly string[];

  constructor(kubectl: Kubectl, plan: PodPlan, scope: Scope) {
    this.#kubectl = kubectl;
    this.#plan = plan;
    this.#scope = scope;
    this.#flags = [`--context=${scope.context}`, `--namespace=${scope.namespace}`];
    this.#objects = Object.values(jobNames(plan)).map((name) => `job/${name}`);
  }

  async requireRights(): Promise<void> {
    const answers = rights.map((right) =>
      this.#run(['auth', 'can-i', ...right.replace('/', ' --subresource=').split(' ')]).then(
        () => [],
        (thrown: unknown) => {
          if (thrown instanceof KubectlError && thrown.stdout.startsWith('no')) return [right];
          throw thrown;
        },
      ),
    );
    const missing = (await Promise.all(answers)).flat();
    if (missing.length === 0) return;
    const message = `in namespace ${this.#scope.namespace}, you lack the permission to ${formatList(missing)}`;
    throw new Failure('KUBE_FORBIDDEN', message, {
      remedy: 'ask for the "edit" role there, or choose another namespace with -n',
      exitCode,
    });
  }

  async describe(): Promise<string> {
    const { members, storageClasses, volumeSize } = this.#plan;
    const { context, namespace } = this.#scope;
    const classes = formatList(storageClasses.map((name) => name || 'the default StorageClass'));
    const claims = `${formatCount(members * storageClasses.length, 'volume claim')} of ${volumeSize} (${classes})`;
    const retained = await this.#retainingClasses();
    const rest =
      retained.length === 0 ? '' : `, but the volumes of ${formatList(retained)} remain (reclaimPolicy: Retain)`;
    return `in context ${context}, namespace ${namespace}, this run creates 2 Jobs with ${members + 1} pods and ${claims}, and deletes them afterwards${rest}`;
  }

  /** Empty if the user may not list StorageClasses. */
  async #retainingClasses(): Promise<readonly string[]> {
    type StorageClass = { metadata: { name: string; annotations?: Record<string, string> }; reclaimPolicy: string };
    const all = await this.#list<StorageClass>(['storageclasses']).catch(() => []);
    return all.flatMap(({ metadata: { name, annotations }, reclaimPolicy }) => {
      const isDefault = annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true';
      const isUsed = this.#plan.storageClasses.some((each) => each === name || (each === '' && isDefault));
      return isUsed && reclaimPolicy === 'Retain' ? name : [];
    });
  }

  async create({ defer, onProgress, warn, signal }: Setup): Promise<void> {
    if (signal.aborted) throw interrupted();
    const startMs = nowMs();
    const created = this.#run(['apply', '--validate=false', '--filename=-'], podManifest(this.#plan));
    const renewal = setInterval(() => {
      const spec = { activeDeadlineSeconds: Math.ceil((nowMs() - startMs) / 1e3) + leaseSeconds };
      this.#run(['patch', ...this.#objects, `--patch=${JSON.stringify({ spec })}`]).catch(() => {});
    }, renewalMs);
    defer(async () => {
      clearInterval(renewal);
      onProgress('deleting the pods and their volume claims');
      await created.catch(() => {});
      await this.#delete().catch((thrown: unknown) =>
        warn(
          `${formatList(this.#objects)} may still exist (${messageOf(thrown)}); they expire within ${leaseSeconds} s`,
        ),
      );
    });
    await created;
  }

  async #delete(): Promise<void> {
    await this.#run(['delete', ...this.#objects, '--ignore-not-found', '--wait=false']);
    for (const untilMs = nowMs() + deletionMsMax; (await this.#pods()).length > 0; await sleep(pollMs)) {
      if (nowMs() > untilMs) throw new Error('their pods are still terminating');
    }
  }

  async untilRunning({ onProgress, signal }: Setup): Promise<readonly Pod[]> {
    const wanted = this.#plan.members + 1;
    for (const startMs = nowMs(); !signal.aborted; await sleep(pollMs, signal)) {
      const pods = await this.#pods();
      const running = pods.filter(isRunning).length;
      if (running === wanted) return pods;
      const events = (await this.#list<KubeEvent>(['events'])).filter(({ involvedObject }) =>
        involvedObject.name?.startsWith(this.#plan.name),
      );
      const { message, remedy, patienceMs } = obstacleOf(pods, events);
      if (nowMs() - startMs >= patienceMs) throw new Failure('KUBE_PODS', message, { remedy, exitCode });
      onProgress(`${running} of ${wanted} pods are running`);
    }
    throw interrupted();
  }

  shellsIn(pods: readonly Pod[]): Shells {
    const generator = pods.find(({ metadata }) => metadata.name.startsWith(jobNames(this.#plan).generator))!;
    const nodeOf = ({ spec }: Pod): string => spec.nodeName!;
    const members = pods.filter((pod) => pod !== generator).sort((a, b) => nodeOf(a).localeCompare(nodeOf(b)));
    const names = numberDuplicates(members.map(nodeOf));
    return {
      members: members.map((pod, i) => this.#shellIn(pod, names[i]!)),
      generator: this.#shellIn(generator, nodeOf(generator)),
    };
  }

  #shellIn({ metadata, status }: Pod, name: string): Shell {
    const exec = ['exec', ...this.#flags, '--stdin', '--container=bench', metadata.name, '--', ...shellCommand];
    // Ctrl-C must not end kubectl, because the results still have to come through it.
    return {
      name,
      address: status.podIP!,
      process: startProgram([...this.#kubectl.words, ...exec], { detached: true }),
    };
  }

  #pods(): Promise<readonly Pod[]> {
    return this.#list(['pods', `--selector=app.kubernetes.io/instance=${this.#plan.name}`]);
  }

  async #list<Item>(args: readonly string[]): Promise<readonly Item[]> {
    return (JSON.parse(await this.#run(['get', ...args, '--output=json'])) as { items: Item[] }).items;
  }

  #run(args: readonly string[], input?: string): Promise<string> {
    return this.#kubectl.run([...args, ...this.#flags], undefined, input);
  }
}
