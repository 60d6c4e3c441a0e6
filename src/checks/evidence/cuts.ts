/** Everything that the user asked about, but that was not read in full. Any of it rules out a PASS. */
import type { Evidence } from '../../collect/evidence.ts';
import { text } from '../../troubles/text/diagnosis.gen.ts';

/** One sentence for each cut. */
export function cutsIn({ story }: Evidence): readonly string[] {
  return story?.cutLines ? [text.logs.cut({ lines: story.cutLines })] : [];
}
