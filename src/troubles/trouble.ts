/**
 * A trouble of etcd, as a file of `troubles` describes it. Whoever knows etcd adds one there, without TypeScript; `npm run troubles`
 * makes `table.gen.ts` of all.
 *
 * In the words of messages `…` is anything, and `{what}` a name, file, port or flag that the answer repeats, and
 * `{what.crt}` one with this end. In a remedy `{its-data}` stands for the words of this name in ways.yaml.
 */
export interface Trouble {
  /** What is wrong, after "infra1 did not start: " and the like: `another process uses its data directory`. */
  readonly told: string;
  /**
   * The sentence of an answer, where `infra1 did not start: …` does not fit: `{who} was killed`. What is known of it stands for the
   * other names, and `[…]` is left out if one in it is not known.
   */
  readonly says?: string;
  /** The id of the cause in `--json`, if scripts know it by another one. */
  readonly cause?: string;
  /** What is behind it, in a sentence or two. */
  readonly why: string;
  readonly remedy: string;
  /** What follows if `remedy` does not help. The state of the cluster decides its steps (src/checks/advice/plan.ts). */
  readonly repair?: Repair;
  /** `remedy` itself changes the data or the membership, and so may those of its findings. */
  readonly destructive?: true;
  /** Steps that are too long for a remedy, which refers to them. `bench explain` prints them. */
  readonly procedure?: Procedure;
  /** How to make sure that it is this trouble, if the message alone does not say it. */
  readonly check?: string;
  readonly effect: Effect;
  /** It says what was observed, and not why. It is never reported as a cause, and no repair is printed for it. */
  readonly symptom?: true;
  /** Its error states the whole cause, so a report does not ask for etcd's log. */
  readonly 'self-explanatory'?: true;
  /** Edges of the causal graph: the ids of the problems that it can cause, by scope. */
  readonly explains?: Edges;
  /** The same from the other end. `any-ends` stands for all problems with the effect `ends`, and an id also for those with that `cause`. */
  readonly 'caused-by'?: Edges;
  /** Further edges, which hold only if time series show that both problems coincide. */
  readonly 'explains-if-coinciding'?: Edges;
  /** It can last for hours without slowing etcd, so in time series it has no cause, and only the effects above. */
  readonly independent?: true;
  /** The ids of live checks that measure it directly. If one of them passes, it is ruled out, whatever a log has said before. */
  readonly 'observed-by'?: readonly string[];
  readonly log?: LogWords;
  /** As the cause of a failed `bench run`, whose user can change the load: `says` follows "because". Default remedy: that above. */
  readonly run?: { readonly says: string; readonly remedy?: string };
  /** What clients print: etcdctl, kube-apiserver, libraries. */
  readonly error?: readonly string[];
  readonly client?: ClientMessages;
  /** Lines that people have. Each must be found as this trouble: they are its tests. */
  readonly examples: readonly string[];
}

/**
 * - `replace`: the member's data is lost, and the problem proves that it has peers.
 * - `rebuild`: its data is unusable, but its database may be intact.
 * - `rebuild-database`: its database is corrupt or gone.
 * - `rejoin`: it is not in the member list.
 * - `join`: it was added to the member list, but has the data of another member.
 * - `restore-quorum`: most members are down.
 */
export const repairs = ['replace', 'rebuild', 'rebuild-database', 'rejoin', 'join', 'restore-quorum'] as const;
export type Repair = (typeof repairs)[number];

/**
 * In order of precedence, if a line matches several problems.
 * - `specific`: the error identifies the problem.
 * - `harmless`: clients of a healthy cluster also print it.
 * - `wrapper`: it names the operation that failed, and may wrap an error that shows why.
 * - `generic`: it shows only a timeout or a wait.
 */
export const messageKinds = ['specific', 'harmless', 'wrapper', 'generic'] as const;
export type MessageKind = (typeof messageKinds)[number];

/** Messages of clients, installers and operators. They are never used to judge etcd's own logs. */
export interface ClientMessages {
  /** Applies to all patterns of the problem in `troubleIn`. Default: `specific`. */
  readonly kind?: MessageKind;
  readonly messages?: readonly string[];
  /** Messages which show that the problem is over, if the same host logs them later. */
  readonly 'ended-by'?: readonly string[];
  /** Test cases for `troubleIn`. The generated table omits them. */
  readonly examples?: readonly string[];
}

type Edges = Readonly<Partial<Record<Scope, readonly string[]>>>;

/** `leader`: the member leads. `voter`: the cluster lacks its vote. */
export type Role = 'leader' | 'voter';

/**
 * Where the cause must be: on the same member as its effect, anywhere in the cluster, or on a member with this role. All causes with
 * the scope `voter` contribute together.
 */
export const scopes = ['member', 'cluster', 'leader', 'voter'] as const;
export type Scope = (typeof scopes)[number];

export interface Procedure {
  readonly title: string;
  /** `commands` are shell lines, printed without wrapping so that they can be pasted. */
  readonly steps: readonly { readonly text: string; readonly commands?: string }[];
}

/** What it does to the member, the gravest first. `none`: the words are of a healthy etcd. */
export const effects = ['wrong-data', 'does-not-start', 'ends', 'no-writes', 'away', 'slow', 'later', 'none'] as const;
export type Effect = (typeof effects)[number];

export interface LogWords {
  /** Whole messages that tell of it. */
  readonly tells?: readonly string[];
  /** Messages that come with it, and are told better by others. */
  readonly follows?: readonly string[];
  /**
   * Parts of errors that prove the problem whichever message wraps them, also in the log of a running member: those of Go, the kernel,
   * gRPC and bbolt. Errors that healthy members log now and then belong in the top-level `error`, which counts only in a flood.
   */
  readonly errors?: readonly string[];
  /** A part of a line of systemd, the kernel or Kubernetes that tells why etcd ended. */
  readonly outside?: readonly string[];
  /** A part of the last words of an etcd that has ended, or of their error. The longest that fit count. */
  readonly 'last-words'?: readonly string[];
  /**
   * Only an etcd that ends writes these last words. Without it they count at the level fatal alone: an etcd that runs writes them too, of
   * peers and clients.
   */
  readonly 'only-at-end'?: true;
}
