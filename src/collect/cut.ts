/** A part of the user's input that was not read. checks/evidence/cuts.ts reports it. */
export interface Cut {
  /** The name of its sentence in troubles/text/cuts.yaml. */
  readonly kind: 'unreadable' | 'truncated' | 'tooMuch' | 'onlyEnd' | 'unused';
  readonly path: string;
  /** The limit with its unit, such as `100 scrapes`. It never quotes the input. */
  readonly limit?: string;
  /** The error, if the file is unreadable. */
  readonly why?: string;
}

export type OnCut = (cut: Cut) => void;
