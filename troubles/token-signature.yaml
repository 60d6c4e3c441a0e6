told: a JWT auth token was signed with a different key than the one that this member uses to verify tokens
why: A client may send its token to any member, so all members need the same signing key. The token has not expired, and a new token signed with the same key is also rejected.
check: Compare --auth-token, and the checksums of its pub-key and priv-key files, on all members.
remedy: Give all members the same key pair and sign-method in --auth-token, and restart them one at a time. If the key was just rotated, restart the clients that still use old tokens.
effect: later
log:
  errors:
    - 'token: …verification error'
    - 'token: …signature is invalid'
    - 'token: …invalid signing method'
error:
  - 'token: crypto/rsa: verification error'
examples:
  - '2026-03-01 10:00:00.000001 W | auth: failed to parse jwt token: crypto/rsa: verification error'
