// The krew manifest that installs the archives of `npm run package` as `kubectl etcd-check`.
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { stringify } from 'yaml';

/** Node's names of the processors, and Go's. */
const architectures = { x64: 'amd64', arm64: 'arm64' };

const description = `Diagnoses the etcd of a control plane, or of an application, through your
kubeconfig. It reads the status, metrics and logs of the etcd pods, and
names the cause of a problem. It creates and changes no object.
`;

/**
 * Lists every archive of this version in `directory`, and returns the path of the manifest. Without `baseUrl`, the
 * manifest works only with `kubectl krew install --manifest=FILE --archive=FILE`.
 */
export function writeKrewManifest({ directory, name, version, baseUrl = pathToFileURL(resolve(directory)).href }) {
  const platforms = Object.entries(architectures).flatMap(([nodeArch, arch]) => {
    const file = `${name}-${version}-linux-${nodeArch}.tar.gz`;
    if (!existsSync(join(directory, file))) return [];
    return {
      selector: { matchLabels: { os: 'linux', arch } },
      uri: `${baseUrl.replace(/\/$/, '')}/${file}`,
      sha256: createHash('sha256')
        .update(readFileSync(join(directory, file)))
        .digest('hex'),
      files: [{ from: `${name}/*`, to: '.' }],
      bin: 'bench',
    };
  });
  const manifest = {
    apiVersion: 'krew.googlecontainertools.github.com/v1alpha2',
    kind: 'Plugin',
    metadata: { name: 'etcd-check' },
    spec: { version: `v${version}`, shortDescription: 'Diagnose the etcd of a cluster', description, platforms },
  };
  const path = join(directory, 'etcd-check.yaml');
  writeFileSync(path, stringify(manifest));
  return path;
}
