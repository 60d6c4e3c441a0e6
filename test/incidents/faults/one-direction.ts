/** Nobody can connect to the peer port of a member, and it connects to the others. */
import { type Fault, cutOff, several } from '../fault.ts';

export const oneDirection: Fault = {
  id: 'one-direction',
  is: [...cutOff, 'peer-away', 'peer-port-unreachable'],
  fits: several,
  tool: 'nft',
  inflict: (victim) => victim.filter('tcp dport 2380 drop'),
};
