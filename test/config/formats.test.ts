import { describe, expect, it } from 'vitest';
import { launchesOf, startsIn } from './launches.ts';

function before(letter: string): string {
  return String.fromCharCode(letter.charCodeAt(0) - 1);
}

describe("etcd's own configuration file", () => {
  it.each([
    '{name: a, election-timeout: 300}',
    '{"name":"a","election-timeout":300}',
    '{"name":"a"\n,"election-timeout":300\n}',
    '          name: a\n          election-timeout: 300\n',
    `name: a\nelection-timeout: 300\n${[...'bcdefghij'].map((key) => `${key}: 1\n`).join('')}`,
    '? name\n: a\n? election-timeout\n: 300\n',
    'client-transport-security: {trusted-ca-file: /ca}\n',
    // Broken, and a template: then its lines tell.
    'name: "a\nelection-timeout: 300\n',
    '{% if a %}\nname: {{ a }}\n{% endif %}\nelection-timeout: 300\n',
  ])('is recognized, whatever its YAML layout, in the text %j', async (text) => {
    for (const path of ['etcd.yaml', 'etcd.conf']) {
      expect(await launchesOf(path, text)).toMatchObject([{ configFile: { text } }]);
    }
  });
});

it('reports the flags that a script loses through a missing line continuation', async () => {
  const text = 'etcd --name a \\\n  --data-dir /d\n  --pre-vote \\\n  --debug\n';
  expect(await launchesOf('run.sh', text)).toMatchObject([
    { dropped: [{ line: 3, text: expect.stringMatching(/^--pre-vote --debug: the shell runs this line/) as string }] },
  ]);
});

describe('the command that starts etcd', () => {
  it.each([
    [
      'a script that runs docker with a default parameter',
      'run.sh',
      'N=${1:-a}\ndocker run -d \\\n  etcd --name $N',
      ['--name a'],
    ],
    [
      'a script that starts two members',
      'run.sh',
      '#!/bin/bash\nexport ETCD_A=1\netcd --name a &\netcd --name b',
      ['--name a ETCD_A=1', '--name b ETCD_A=1'],
    ],
    [
      'a Procfile with other processes',
      'Procfile',
      '# local\nkv1: bin/etcd --name a\nui: node ui.js\nproxy: bin/etcd grpc-proxy start',
      ['--name a'],
    ],
    ['a Procfile with an unusual name', '2-Procfile.v3', 'kv1: bin/etcd --name a', ['--name a']],
    ['a Makefile recipe', 'Makefile', 'TAG = v3.5.0\nup: clean\n\t@docker run etcd:$(TAG) --name a\n', ['--name a']],
    [
      'a supervisord program',
      'kv.conf',
      '[program:kv]\nenvironment=ETCD_A="1",ETCD_B=2\ncommand=/bin/etcd --name a',
      ['--name a ETCD_A=1 ETCD_B=2'],
    ],
    [
      'ENV and an exec-form CMD',
      'Dockerfile',
      '# kv\nFROM etcd:v3.5.0\nENV ETCD_A=1 ETCD_B=2\nENV ETCD_C 3 3\nCMD ["--name", \\\n "a"]',
      ['--name a ETCD_A=1 ETCD_B=2 ETCD_C=3 3'],
    ],
    [
      'a shell-form CMD with a comment inside',
      'Dockerfile',
      'FROM etcd\nCMD etcd --name a \\ \n  # b\n  --data-dir /d',
      ['--name a --data-dir /d'],
    ],
    [
      'the last stage of a multi-stage build',
      'Dockerfile',
      'FROM go AS b\nCMD x\nFROM alpine\nENTRYPOINT exec etcd --name a',
      ['--name a'],
    ],
    [
      'a Jinja template of a systemd unit',
      'kv.service.j2',
      '[Service]\nExecStart=/bin/etcd \\\n{% if x %}\n --name {{ host }} \\\n{% endif %}\n --data-dir /d',
      ['--name {{host}} --data-dir /d'],
    ],
    [
      'a unit template with doubled backslashes',
      'kv.service.tpl',
      '[Service]\nExecStart=/bin/etcd \\\\\n  --name ${host}',
      ['--name ${host}'],
    ],
    // Saved under the name of the unit that it writes.
    [
      'a here-document saved under the name of its unit',
      'kv.service',
      'cat <<EOF | sudo tee /etc/systemd/system/kv.service\n[Unit]\nDescription=kv\n[Service]\nExecStart=/bin/etcd \\\\\n  --name a\nEOF\n',
      ['--name a'],
    ],
    [
      'an indented supervisord program',
      'kv.conf',
      '[program:kv]\n  environment =\n    ETCD_A="1",\n    ETCD_B=2\n  command = /bin/etcd\n    --name a\n  user = kv\n',
      ['--name a ETCD_A=1 ETCD_B=2'],
    ],
    [
      'an OpenRC script',
      'init.d/kv',
      '#!/sbin/openrc-run\ncommand=/usr/bin/etcd\ncommand_args="--name a --data-dir /d"\ndepend() {\n  need net\n}\n',
      ['--name a --data-dir /d'],
    ],
    ['a text with prose before the command', 'kv.txt', 'etcd is a store.\n\netcd --name a\n', ['--name a']],
    [
      'a script that writes a supervisord program',
      'setup.sh',
      'cat > /etc/supervisor.d/kv.ini <<EOF\n[program:kv]\ncommand=etcd --name a\nEOF\n',
      ['--name a'],
    ],
    [
      'a script that writes a unit and its environment file',
      'setup.sh',
      "cat > /etc/kv.env <<EOF\nETCD_A=$(hostname -s)\nEOF\ncat <<'EOF' | sudo tee /etc/systemd/system/kv.service\n[Service]\nEnvironmentFile=/etc/kv.env\nExecStart=/bin/etcd --name ${ETCD_A}\nEOF\n",
      ['--name $(hostname_s) ETCD_A=$(hostname_s)'],
    ],
    [
      'a script that writes a unit with a shell variable',
      'setup.sh',
      'IP=${HOST}\ncat > /etc/systemd/system/kv.service <<EOF\n[Service]\nExecStart=/bin/etcd3 --name kv-${IP}\nEOF\n',
      ['--name kv-$(IP)'],
    ],
    [
      'a cloud-config with a unit and an environment file',
      'init.yaml',
      '#cloud-config\nwrite_files:\n- path: /etc/kv.env\n  content: ETCD_A=1\ncoreos:\n  units:\n  - name: kv.service\n    content: |\n      [Service]\n      EnvironmentFile=/etc/kv.env\n      ExecStart=/bin/etcd\n',
      ['ETCD_A=1'],
    ],
    [
      'a unit template with a loop in a flag value',
      'kv.service.j2',
      '[Service]\nExecStart=/bin/etcd \\\n --initial-cluster \\\n{% for h in all %}{{ h }}=x{% endfor %}\n --name a',
      ['--initial-cluster {{h}}=x --name a'],
    ],
    [
      'a script template that runs docker',
      'run.sh.j2',
      '#!/bin/sh\n{{ bin }}/docker run --memory={{ m | replace("a", "b") }} {{ image }} /bin/etcd --name a',
      ['--name a'],
    ],
    [
      'a multi-line options variable',
      'kv.conf',
      'KV_OPTS="\\\n  --name=a \\\n  --data-dir=/d"',
      ['--name=a --data-dir=/d'],
    ],
    [
      'a script with the image in a variable',
      'run.sh',
      'test -z "$1" || OPTIONS="-p $1"\nIMAGE=etcd:v3.5.0\ndocker run $OPTIONS $IMAGE --name a',
      ['--name a'],
    ],
    [
      'an init script with start-stop-daemon',
      'kv',
      '#!/bin/sh\nKV=/bin/etcd\nstart-stop-daemon --start --exec $KV -- --name a\nstart-stop-daemon --stop --exec $KV',
      ['--name a'],
    ],
    [
      'a unit embedded in YAML',
      'kv.yaml',
      'name: kv.service\ncontents: |\n  [Service]\n  ExecStart=/bin/etcd --name a',
      ['--name a'],
    ],
    [
      'a Jinja template of a pod',
      'kv.yaml.j2',
      'kind: Pod\nspec:\n  containers:\n  - image: {{ from }}/etcd:{{ tag }}\n{% if a %}\n    args: [--name={{ host }}]\n{% endif %}\n',
      ['--name=__host__'],
    ],
    [
      'a unit template with several conditional flags',
      'kv.service.j2',
      '[Service]\nExecStart=/bin/etcd \\\n{% if a %}\n --name a \\\n{% endif %}\n{% if b %}\n --data-dir /d \\\n{% endif %}\n --debug',
      ['--name a --data-dir /d --debug'],
    ],
    [
      'a unit template that generates flags in a loop',
      'kv.service.j2',
      '[Service]\nExecStart=/bin/etcd \\\n{% for f in all %}\n --{{ f }}=1 {% if not loop.last %}\\{% endif %}\n{% endfor %}\nRestart=always',
      ['--{{f}}=1'],
    ],
    [
      'a template with a macro and a comment',
      'kv.conf.j2',
      '{% macro all() -%}\nETCD_B=1\n{%- endmacro %}\n{# ETCD_C=1\n #}\nETCD_A={{ all() }}',
      ['ETCD_A={{all_}}'],
    ],
    [
      'a pod manifest with a placeholder line',
      'kv.yaml',
      'kind: Pod\nspec:\n  containers:\n  - image: etcd\n    env:\n${more}\n    args: [--name=a]\n',
      ['--name=a'],
    ],
    [
      'a JSON pod manifest with placeholders',
      'kv.manifest',
      '{"kind": "Pod", "spec": {"containers": [{\n  {{ limits }}\n  "image": "etcd", "args": ["--name={{ host }}"]}]}}',
      ['--name=__host__'],
    ],
    [
      'a file that has only arguments',
      'args/etcd',
      '# kv\n--data-dir=${SNAP_DATA}\n--listen-client-urls "http://10.0.0.1:2379"\n',
      ['--data-dir=${SNAP_DATA} --listen-client-urls http://10.0.0.1:2379'],
    ],
    [
      'the runcmd list of a cloud-config',
      'init.yaml',
      '#cloud-config\nruncmd:\n- [mkdir, /d]\n- N=a\n- |\n  cat > /etc/kv.env <<EOF\n  ETCD_A=1\n  EOF\n- etcd --name $N &\n',
      ['--name a'],
    ],
    [
      'an environment template with inline conditionals',
      'kv.env.j2',
      'ETCD_A={% if up.rc != 0 %}new{% else %}existing{% endif %}\nETCD_B=http{% if tls %}s{% endif %}://a:1',
      ['ETCD_A={{up.rc_0}} ETCD_B=https://a:1'],
    ],
    [
      'a Terraform template of a unit',
      'kv.service.tftpl',
      '[Service]\nExecStart=/bin/etcd \\\n%{ if tls ~}\n --name a \\\n%{ endif }\n --listen-peer-urls %{ if tls }https%{ else }http%{ endif }://a:1',
      ['--name a --listen-peer-urls {{tls}}://a:1'],
    ],
    [
      'a Terraform template of a Talos configuration',
      'kv.yaml.tpl',
      'machine: {}\n%{ if first }\ncluster:\n  etcd:\n    extraArgs: { name: a }\n%{ endif }\n',
      ['--name=a'],
    ],
    [
      'a Go template of an environment file',
      'kv.env',
      'ETCD_A={{- if .Old }}1{{ else }}2{{ end }}0',
      ['ETCD_A={{.Old}}0'],
    ],
    [
      'a script that writes variables with echo',
      'setup.sh',
      'IP=10.0.0.1\necho "ETCD_A=\\"$IP\\"" > /etc/default/etcd\necho ETCD_B=$N >> /etc/default/etcd\necho -e "ETCD_C=1\\nETCD_D=2" | sudo tee -a /etc/default/etcd >/dev/null',
      ['ETCD_A=10.0.0.1 ETCD_B=$N ETCD_C=1 ETCD_D=2'],
    ],
    [
      'a script that inherits ETCD_NAME',
      'in.sh',
      '#!/bin/sh\netcd --name $ETCD_NAME',
      ['--name $ETCD_NAME ETCD_NAME=${ETCD_NAME}'],
    ],
    [
      'a script that sources another file',
      'in.sh',
      '#!/bin/sh\n. ./env\netcd --name $ETCD_NAME',
      ['--name $ETCD_NAME'],
    ],
    [
      'a script that passes ETCD_NAME to docker as a flag',
      'in.sh',
      '#!/bin/sh\ndocker run etcd --name $ETCD_NAME',
      ['--name $ETCD_NAME'],
    ],
    ['a note with a sudo command', 'note.txt', 'sudo etcd --name a', ['--name a']],
    [
      'a here-document sent over ssh',
      'far.sh',
      'ssh -i key root@$host <<END\ncat > /etc/default/etcd <<EOF\nETCD_A=1\nEOF\nsystemctl restart etcd\nEND\n',
      ['ETCD_A=1'],
    ],
    [
      'a quoted command sent over ssh',
      'far.sh',
      'SSH="ssh -o BatchMode=yes"\n$SSH me@h "\n docker rm -f kv\n docker run -e ETCD_A=$n etcd:v3.5.0 etcd --name a"',
      ['--name a ETCD_A=$n'],
    ],
    [
      'a systemd drop-in in a cloud-config',
      'init.yaml',
      '#cloud-config\ncoreos:\n  units:\n  - name: etcd-member.service\n    drop-ins:\n    - name: 10-a.conf\n      content: |\n        [Service]\n        Environment=ETCD_A=1\n',
      ['ETCD_A=1'],
    ],
    [
      'a script in a cloud-config that writes a drop-in',
      'init.yaml',
      '#cloud-config\nwrite_files:\n- path: /bin/a\n  content: |\n    #!/bin/sh\n    cat >/etc/systemd/system/etcd.service.d/a.conf <<EOF\n    [Service]\n    Environment=ETCD_A=$IP\n    EOF\n',
      ['ETCD_A=$(IP)'],
    ],
    [
      'a unit that an Ansible playbook copies',
      'main.yml',
      '- hosts: kv\n  tasks:\n  - ansible.builtin.copy:\n      dest: /etc/systemd/system/kv.service\n      content: |\n        [Service]\n        ExecStart=/bin/etcd --name {{ host }}\n',
      ['--name {{host}}'],
    ],
  ])('is extracted from %s (%s)', async (_, path, text, found) => expect(await startsIn(path, text)).toEqual(found));

  it('keeps its line numbers when it is in a file that a script writes', async () => {
    const text =
      'set -e\ncat <<EOF >/lib/systemd/system/kv.service\n[Service]\nExecStart=/bin/etcd \\\\\n  --name a\nEOF\n';
    expect((await launchesOf('setup.sh', text))[0]).toMatchObject({
      file: 'setup.sh',
      args: [{ line: 5 }, { line: 5 }],
    });
  });

  it('is found together with an environment file that the script writes to a custom directory', async () => {
    const unit = '[Service]\nEnvironmentFile=${HOME_DIR}/kv.env\nExecStart=${HOME_DIR}/bin/etcd';
    const text = `HOME_DIR=/srv/kv\ncat > $HOME_DIR/kv.env <<END\nETCD_NAME=a\nEND\ncat > /etc/systemd/system/kv.service <<END\n${unit}\nEND\n`;
    expect(await launchesOf('setup.sh', text)).toMatchObject([{ unread: [], variables: [{ text: 'a', line: 3 }] }]);
  });

  it('does not mistake a command substitution in a generated file for lines of that file', async () => {
    const list = '`for m in $ALL; do\n  echo "ETCD_INITIAL_CLUSTER=$m"\ndone`';
    const text = `cat > /etc/default/etcd <<END\nETCD_NAME=a\n${list}\nETCD_DATA_DIR=/d\nEND\n`;
    const [launch] = await launchesOf('setup.sh', text);
    expect(launch).toMatchObject({ dropped: [], variables: [{ line: 2 }, { name: 'ETCD_DATA_DIR', line: 6 }] });
  });

  it('keeps the location of variables in a file that a script writes', async () => {
    const [launch] = await launchesOf('setup.sh', 'set -e\ncat <<EOF >/etc/default/etcd\nETCD_NAME=a\nEOF\n');
    expect(launch?.variables).toMatchObject([{ file: 'setup.sh', line: 3 }]);
  });

  it('is read as intended despite pasted typographic dashes and quotes, which are reported', async () => {
    const [launch] = await launchesOf('kv.service', '[Service]\nExecStart=/bin/etcd —name “a b”\n');
    expect(launch?.args.map(({ text }) => text)).toEqual(['--name', 'a b']);
    expect(launch?.dropped).toMatchObject([{ line: 2 }, { line: 2 }]);
    expect(launch?.dropped[0]?.text).toContain('contains curly quotes');
  });

  it.each([
    ['empty.yaml', '\n', 'it is an empty file'],
    [
      'a.service',
      '[Service]\nExecStart=/usr/bin/etcdctl snapshot save /b',
      'it is a systemd unit that starts another program',
    ],
    ['a.container', '[Container]\nImage=nginx', 'it is a Podman quadlet that runs another program'],
    ['a.sh', 'etcdctl member list', 'it is a script that does not start etcd'],
    ['ca.pem', '-----BEGIN CERTIFICATE-----\nMII', 'it is a certificate or a key'],
    ['kv.nix', '{ services.etcd = { enable = true; }; }', 'it is a NixOS module'],
    ['README.md', '# etcd\n```yaml\nname: a\n```\n', 'it is a page with examples'],
    ['deep.yaml', `a: 1\nb: ${'['.repeat(5000)}`, 'deep.yaml, line 2, is nested too deeply'],
    ['deep.sh', 'etcd --name '.concat('$('.repeat(5000)), 'deep.sh, line 1, is nested too deeply'],
    [
      'many.yaml',
      `data-dir: /d\na: &a [1,1,1,1,1,1]\n${'bcdef'.replace(/./g, (to) => `${to}: &${to} [${`*${before(to)},`.repeat(6)}]\n`)}`,
      'it is YAML whose aliases make it too large',
    ],
    ['k3s.yaml', 'data-dir: /d\nwrite-kubeconfig-mode: 600\n', 'it is a k3s or rke2 configuration'],
    [
      'kv.nomad',
      'job "kv" {\n  group "kv" {\n    task "kv" { config { args = ["--name", "a"] } }\n  }\n}\n',
      'it is a Nomad job',
    ],
    ['kv.json', '{"Job": {"ID": "kv"}}', 'it is a Nomad job'],
    ['kv.plist', '<plist><dict><string>/bin/etcd</string></dict></plist>', 'it is a macOS launchd file'],
    ['kv.bat', '@echo off\r\netcd.exe --name a\r\n', 'it is a Windows script'],
    ['main.yml', '- name: start\n  systemd: { name: etcd }\n', 'it is a list of Ansible tasks'],
    ['main.yml', '- shell: "etcd --name {{ a }}"\n  when: a\n', 'it is a list of Ansible tasks'],
    ['all.yml', 'etcd_data_dir: /d\netcd_version: 3.5.1\n', 'it is a file of Ansible variables'],
    ['a.txt', 'hello there', 'a.txt is not an etcd configuration'],
    ['a.yaml', 'name: a\ninstall: |\n  ETCD_VER=3.5.0\n  curl $ETCD_VER\n', 'a.yaml is not an etcd configuration'],
    ['a.yaml', '- hosts: kv\n  tasks: [{ name: "{{ a }}" }]', 'it is an Ansible playbook'],
    ['a.yaml', 'services:\n{{if a}}  kv: {}\n{{end}}', 'it is a template'],
    ['a.yaml', 'services: { kv: { image: my-kv, command: /start } }', 'it is a compose file with no etcd service'],
    [
      'a.yaml',
      'kind: Service\napiVersion: v1\n---\nkind: Pod\nspec: { containers: [{ image: kv }] }',
      'it is a Kubernetes Pod with no etcd container',
    ],
  ])('is missing from %s, and the error says $2', async (path, text, message) => {
    await expect(launchesOf(path, text)).rejects.toMatchObject({
      code: 'CONFIG',
      message: expect.stringContaining(message) as string,
      remedy: expect.any(String) as string,
    });
  });
});
