/** URLs as people type them may have a user and a password, which no message repeats. */
import { hidden } from './secrets.ts';

/** `http://xxxxx@host` of `http://user:password@host`, also without a scheme or with spaces, where `redact` cannot tell that it is a URL. */
export function withoutLogin(url: string): string {
  return url.replace(/^(\s*[a-z][a-z0-9+.-]*:\/\/)?.*@/is, `$1${hidden}@`);
}

/** False if the password has an unencoded `/`, `?` or `#`: parts of the login would be parsed as the host and the path. */
export function isHttpUrl(text: string): boolean {
  return /^https?:\/\/[^/?#]+([/?#][^@]*)?$/i.test(text) && URL.canParse(text);
}
