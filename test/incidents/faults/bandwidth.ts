/** The host of a member sends 5 kB a second. */
import { type Fault, cutOff, several } from '../fault.ts';

export const bandwidth: Fault = {
  id: 'bandwidth',
  from: 'Chaos Mesh: NetworkChaos bandwidth',
  is: [...cutOff, 'far-apart', 'dropped-messages', 'low-bandwidth', 'slow-network', 'packet-loss'],
  looks: { live: ['no-client-served'], log: ['clock-or-network'] },
  fits: several,
  tool: 'tc',
  inflict(victim) {
    victim.run(...'tc qdisc add dev eth0 root tbf rate 40kbit burst 2k latency 2s'.split(' '));
    return () => victim.run(...'tc qdisc del dev eth0 root'.split(' '));
  },
};
