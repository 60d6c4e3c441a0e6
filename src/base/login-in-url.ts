/** URLs as people type them may have a user and a password, which no message repeats. */

/** `http://…@host` of `http://user:password@host`, also when it is no correct URL. */
export function withoutLogin(url: string): string {
  return url.replace(/^(\s*[a-z][a-z0-9+.-]*:\/\/)?.*@/is, '$1…@');
}

/** False if the password has an unencoded `/`, `?` or `#`: parts of the login would be parsed as the host and the path. */
export function isHttpUrl(text: string): boolean {
  return /^https?:\/\/[^/?#]+([/?#][^@]*)?$/i.test(text) && URL.canParse(text);
}
