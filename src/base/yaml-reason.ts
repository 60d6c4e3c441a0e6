/** Turns an error of the `yaml` package into a reason that can be shown. */

/**
 * The parser's message without its position, and without the text that it quotes. A password that starts with `*`, `!`
 * or `>` is a syntax error, and the parser quotes it without the name by which the redaction would recognize it.
 */
export function yamlReason(message: string): string {
  const reason = message.split('\n')[0]!.replace(/ at line \d+, column \d+:?$/, '');
  // The quotation follows a colon, except for an escape sequence and a tag.
  const unquoted = reason.replace(/(?<! ): .*|(?<=escape sequence) .*/s, '');
  return unquoted.includes('!') ? 'Not a valid tag' : unquoted;
}
